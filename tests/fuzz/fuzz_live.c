/* Fuzzes a running node. If the first byte is even, the input is an HTTP request from a local
   client: the second byte selects the path, and the rest is the body. If it is odd, the input is a
   message from a Byzantine member: its type, then its payload. The program `enr` must be in the
   current directory or on the PATH. */
#include "fuzz.h"

#include "enr/platform/identity/rekey.h"
#include "enr/client/http.h"
#include "enr/node/node.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    TIMEOUT_S = 60,
    RETRY_MS = 20,
    RAW_REQUEST = 200, /* selectors from here on send the input as the raw request */
    PRICE_REQUEST_BYTES = 16 + NODE_ID /* size of a price request */
};

typedef struct Live {
    char root[40], directory[60], config[80]; /* `directory` and `config` are the host's */
    unsigned port;
    pthread_t thread; /* runs the host, which is the node under test */
    uv_sem_t started;
    uint8_t network[NODE_NETWORK];
    node_Peer host;
    node_Identity guest;
    uv_loop_t loop;
    uv_timer_t timer;
    node_Links *links; /* the guest's */
    uint64_t asked, answered;
} Live;

static Live *the_live(void)
{
    static Live live;
    return &live;
}

static void expect(bool good, const char *what)
{
    if (good)
        return;
    fprintf(stderr, "fuzz_live: %s: %s\n", what, strerror(errno));
    abort();
}

/* ---- the network ---- */

static void on_started(void *user, node_Node *node)
{
    Live *live = user;
    memcpy(live->network, node->network.id, NODE_NETWORK);
    memcpy(live->host.id, node->me.id, NODE_ID);
    live->host.key = node->me.key;
    uv_sem_post(&live->started);
}

static void *run_host(void *user)
{
    const node_Plugin plugin = {.started = on_started, .user = user};
    expect(node_run(((Live *)user)->config, NULL, &plugin, NULL) == 0, "the node has failed");
    return NULL;
}

/* Runs a shell script in the temporary directory. $1 to $4 are free addresses. */
static void run_script(const Live *live, const char *script)
{
    char command[1000];
    snprintf(command, sizeof command,
             "set -e; PATH=$PWD:$PATH; cd %s; for i in 0 1 2 3; do "
             "set -- \"$@\" 127.0.0.1:$((%u + i)); done; %s",
             live->root, live->port, script);
    expect(system(command) == 0, script);
}

static void found_network(Live *live)
{
    snprintf(live->root, sizeof live->root, "/tmp/enr-live-XXXXXX");
    expect(mkdtemp(live->root) != NULL, "a temporary directory");
    snprintf(live->directory, sizeof live->directory, "%.39s/host", live->root);
    snprintf(live->config, sizeof live->config, "%.59s/enr.toml", live->directory);
    run_script(live, "enr init -d host -a $1 --http $2 >/dev/null; printf '%s\\n' '[[services]]' "
                     "'name = \"a\"' 'command = [\"sleep\", \"9999\"]' 'port = 1' "
                     "'isolate = false' >>host/enr.toml");
    expect(uv_sem_init(&live->started, 0) == 0 &&
               pthread_create(&live->thread, NULL, run_host, live) == 0,
           "a thread");
    uv_sem_wait(&live->started);
}

/* Joins a second node, runs it until it is connected, and then takes over its key. */
static void invite_guest(Live *live)
{
    char path[100];
    run_script(live,
               "enr $(enr invite --token -c host/enr.toml | grep -o 'join .*' | head -n 1) "
               "-d guest -a $3 --http $4 --no-start >/dev/null; "
               "enr node -c guest/enr.toml >log 2>&1 & "
               "for i in $(seq 600); do grep -qs leader_elected log && break; sleep 0.1; done; "
               "kill $!; wait");
    snprintf(path, sizeof path, "%s/guest/node.key", live->root);
    expect(node_read_key(path, &live->guest), path);
    snprintf(path, sizeof path, "%s/guest", live->root);
    expect(node_own_id(path, live->guest.id), path);
}

/* ---- a local client ---- */

static int call(const Live *live)
{
    int node = client_connect(live->directory, TIMEOUT_S);
    struct timeval wait = {TIMEOUT_S, 0};
    if (node >= 0)
        setsockopt(node, SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
    return node;
}

static void ask(const Live *live, unsigned path, const uint8_t *body, size_t size)
{
    static const char *const paths[] = {"payments",
                                        "payments",
                                        "broadcast",
                                        "sign",
                                        "verify?node=0000&signature=00",
                                        "reserve?to=0&amount=1"};
    char head[300], answer[4096];
    int node = call(live);
    expect(node >= 0, "the node does not listen any more");
    int len = snprintf(head, sizeof head,
                       "POST /v1/%s HTTP/1.1\r\nHost: enr\r\n"
                       "Connection: close\r\n"
                       "Content-Length: %zu\r\n\r\n",
                       paths[path % DOL_COUNT(paths)], size);
    ssize_t n = 0;
    /* A raw request may be incomplete, in which case there is no response. */
    if (path < RAW_REQUEST)
        expect(send(node, head, (size_t)len, MSG_NOSIGNAL) == len, "a request");
    (void)!send(node, body, size, MSG_NOSIGNAL);
    /* libFuzzer's timer signal interrupts blocking calls. */
    while (path < RAW_REQUEST && (n = TEMP_FAILURE_RETRY(recv(node, answer, sizeof answer, 0))) > 0)
        ;
    expect(n == 0 || errno == ECONNRESET, "the node does not answer a program");
    close(node);
}

/* ---- a member ---- */

static node_Peer *find_member(void *user, const uint8_t mldsa[CRYPTO_MLDSA_KEY])
{
    (void)mldsa;
    return &((Live *)user)->host;
}

static void on_dial(void *user, node_Peer *peer)
{
    Live *live = user;
    node_Route route = {0};
    char address[40];
    snprintf(address, sizeof address, "127.0.0.1:%u", live->port);
    node_read_address(address, &route.address);
    node_link_dial(live->links, peer, &route);
}

static void on_message(void *user, node_Peer *peer, uint8_t type, const uint8_t *data, size_t len)
{
    (void)peer;
    if (type == NODE_PRICED && len >= 8 && node_load_le(data, 8) == ((Live *)user)->asked)
        ((Live *)user)->answered = ((Live *)user)->asked;
}

static void on_datagram(void *user, node_Peer *peer, const node_Route *from, uint8_t type,
                        const uint8_t *data, size_t len)
{
    (void)user, (void)peer, (void)from, (void)type, (void)data, (void)len;
}

/* The request is repeated because the host limits the rate of price requests. */
static void ask_price(uv_timer_t *timer)
{
    Live *live = timer->data;
    uint8_t request[PRICE_REQUEST_BYTES] = {0};
    node_store_le(request, live->asked, 8);
    node_link_send(live->links, &live->host, NODE_PRICE, request, sizeof request);
}

/* Sends a message followed by a price request. Messages are processed in order, so the price
   response proves that the message was processed. */
static void send_message(Live *live, uint8_t type, const uint8_t *data, size_t size)
{
    node_Bytes message = {0};
    /* A frame starts with the ids of its sender and receiver, which no corpus can contain. */
    for (int i = 0; type == NODE_FRAME && i < 2; i++) {
        node_bytes_append(&message, &(uint8_t){NODE_ID}, 1);
        node_bytes_append(&message, i ? live->host.id : live->guest.id, NODE_ID);
    }
    node_bytes_append(&message, data, size);
    uv_update_time(&live->loop);
    node_link_send(live->links, &live->host, type, message.data, message.len);
    node_bytes_free(&message);
    live->asked++;
    ask_price(&live->timer);
    uv_timer_start(&live->timer, ask_price, RETRY_MS, RETRY_MS);
    for (uint64_t deadline = uv_now(&live->loop) + TIMEOUT_S * 1000;
         live->answered != live->asked;) {
        expect(uv_now(&live->loop) < deadline, "the node does not respond to a member");
        uv_run(&live->loop, UV_RUN_ONCE);
    }
    uv_timer_stop(&live->timer);
}

/* ---- startup and shutdown ---- */

static void end(void)
{
    Live *live = the_live();
    kill(getpid(), SIGTERM); /* the host handles it, and stops its service */
    pthread_join(live->thread, NULL);
    run_script(live, "rm -rf \"$PWD\"");
}

static void begin(Live *live)
{
    const char *port = getenv("DOLC_TEST_PORT");
    expect(sodium_init() >= 0 && uv_loop_init(&live->loop) == 0, "the libraries");
    live->port = port ? (unsigned)atoi(port) : 27000 + (unsigned)getpid() % 1250 * 4;
    found_network(live);
    invite_guest(live);
    atexit(end);
    uv_update_time(&live->loop); /* or the setup would count towards the handshake's timeout */
    live->links = node_links_new(&live->loop, &live->guest, live->network,
                                 &(node_LinkHandler){.user = live,
                                                     .find_member = find_member,
                                                     .dial = on_dial,
                                                     .message = on_message,
                                                     .datagram = on_datagram});
    uv_timer_init(&live->loop, &live->timer);
    live->timer.data = live;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    Live *live = the_live();
    if (!live->port)
        begin(live);
    if (size > 1 && data[0] % 2)
        send_message(live, data[1], data + 2, size - 2);
    else if (size > 1)
        ask(live, data[1], data + 2, size - 2);
    return 0;
}
