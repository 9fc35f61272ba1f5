#include "enr/base/os/sandbox.h"

#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PASSWD_ENTRY_BYTES = 4096, USER_NAME_BYTES = 100 };

static bool find_user(os_Sandbox *sandbox, const char *name, char *error)
{
    char buffer[PASSWD_ENTRY_BYTES];
    struct passwd entry, *found = NULL;
    const char *problem = NULL;
    getpwnam_r(name, &entry, buffer, sizeof buffer, &found);
    if (!found)
        problem = "does not exist; set `user` to an existing user";
    else if (geteuid() != 0 && entry.pw_uid != geteuid())
        problem = "is not the node's user, and only root can change the user; remove `user`";
    else if (sandbox->isolate && entry.pw_uid == 0)
        problem = "can always read the node's key; choose another `user`, or set `isolate = false`";
    if (problem) {
        snprintf(error, OS_ERROR_BYTES, "the user \"%s\" %s", name, problem);
        return false;
    }
    int count = OS_MAX_GROUPS;
    if (getgrouplist(name, entry.pw_gid, (void *)sandbox->groups, &count) < 0) /* int on macOS */
        count = OS_MAX_GROUPS;
    sandbox->group_count = (size_t)count;
    sandbox->changes_user = entry.pw_uid != geteuid();
    sandbox->uid = entry.pw_uid;
    sandbox->gid = entry.pw_gid;
    return true;
}

bool os_find_program(dol_String program, char path[PATH_MAX])
{
    bool is_path = memchr(program.data, '/', program.len);
    for (const char *rest = is_path || !getenv("PATH") ? "" : getenv("PATH");; rest++) {
        int len = (int)strcspn(rest, ":");
        snprintf(path, PATH_MAX, "%.*s%s%.*s", len, rest, len ? "/" : "", (int)program.len,
                 program.data);
        if (access(path, X_OK) == 0)
            return is_path || len;
        if (!*(rest += len))
            return false;
    }
}

bool os_sandbox_init(os_Sandbox *sandbox, const os_SandboxOptions *options,
                     char error[OS_ERROR_BYTES])
{
    char user[USER_NAME_BYTES] = "";
    *sandbox = (os_Sandbox){.isolate = options->isolate, .grants = options->grants};
    if (options->user.len)
        snprintf(user, sizeof user, "%.*s", (int)options->user.len, options->user.data);
    else if (options->isolate && options->key_file && geteuid() == 0)
        snprintf(user, sizeof user, "%s", "nobody");
    if (*user && !find_user(sandbox, user, error))
        return false;
    return !options->isolate || os_prepare_isolation(sandbox, options, error);
}
