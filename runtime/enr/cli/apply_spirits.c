/* The [[spirits]] of enr apply. */
#include "enr/cli/apply_inner.h"

#ifdef ENR_SPIRITS
#include "enr/cli/spirit.h"

static SpiritCommand command_for(const Apply *apply, uint32_t index)
{
    const fleet_manifest_SpiritEntry *entry = NODE_ITEM(apply->manifest.spirits, index);
    return (SpiritCommand){.target = apply_path(apply, entry->package),
                           .author =
                               entry->author.some ? apply_text(apply, entry->author.value) : NULL,
                           .request.config = apply->request->config,
                           .arena = apply->arena,
                           .memory = apply->memory};
}

int apply_open_spirit(Apply *apply, uint32_t index, fleet_desired_DeclaredSpirit *spirit)
{
    SpiritCommand command = command_for(apply, index);
    if (fs_is_dir(command.target))
        return enr_error("%s is a directory; name the package that 'enr spirit build' makes of it",
                         command.target);
    const sandbox_Package *package = apply->packages[index] = spirit_open(&command);
    if (!package)
        return ENR_EXIT_ERROR;
    *spirit = (fleet_desired_DeclaredSpirit){package->statement.manifest.name,
                                             dol_str(package->name.hex)};
    return ENR_EXIT_OK;
}

int apply_deploy_spirit(Apply *apply, uint32_t index)
{
    SpiritCommand command = command_for(apply, index);
    int code = spirit_deploy(&command, apply->packages[index]);
    client_response_free(&command.request.response);
    return code;
}

void apply_close_spirits(Apply *apply)
{
    for (uint32_t i = 0; apply->packages && i < apply->manifest.spirits.len; i++)
        sandbox_release_package(apply->packages[i]);
}
#else
int apply_open_spirit(Apply *apply, uint32_t index, fleet_desired_DeclaredSpirit *spirit)
{
    (void)spirit;
    return apply_deploy_spirit(apply, index);
}

int apply_deploy_spirit(Apply *apply, uint32_t index)
{
    return enr_error("%s: spirits[%u]: Spirits are not in this build", apply->options->path, index);
}

void apply_close_spirits(Apply *apply)
{
    (void)apply;
}
#endif
