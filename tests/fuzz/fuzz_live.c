/* Fuzzes a running node. If the first byte is even, the input is an HTTP request from a local
   client: the second byte selects the path, and the rest is the body. If it is odd, the input is a
   stream message from a Byzantine member. */
#include "fuzz.h"

#include "enr/client/http.h"
#include "enr/node/node.h"
#include "enr/identity/setup.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    TIMEOUT_S = 30,    /* s */
    RAW_REQUEST = 200, /* selectors from here on send the input as the raw request */
    PRICE_REQUEST_BYTES = 16 + NODE_ID /* size of a price request */
};

typedef struct Live {
    char directory[40], config[60];
    struct sockaddr_in6 address;
    unsigned port;
    node_Identity host, guest;
    uint8_t record[1 + NODE_RECORD]; /* the message that introduces the guest */
    uv_loop_t loop;
    uv_timer_t timer; /* aborts if the node does not respond */
    node_Listener listener;
    node_Stream *stream; /* to the node, or NULL */
    uint64_t asked, answered;
} Live;

static void expect(bool good, const char *what)
{
    if (good)
        return;
    fprintf(stderr, "fuzz_live: %s: %s\n", what, strerror(errno));
    abort();
}

/* ---- the network ---- */

static void *run_node(void *config)
{
    node_run(config, NULL, NULL, NULL);
    return NULL;
}

static void remove_directory(void)
{
    char command[60];
    snprintf(command, sizeof command, "rm -rf /tmp/enr-live-%d", (int)getpid());
    expect(system(command) == 0, command);
}

static void found_network(Live *live)
{
    static const char service[] = "\n[[services]]\nname = \"a\"\n"
                                  "command = [\"sleep\", \"9999\"]\nport = 1\n";
    char address[40], http[40];
    pthread_t thread;
    snprintf(live->directory, sizeof live->directory, "/tmp/enr-live-%d", (int)getpid());
    snprintf(live->config, sizeof live->config, "/tmp/enr-live-%d/enr.toml", (int)getpid());
    snprintf(address, sizeof address, "127.0.0.1:%u", live->port);
    snprintf(http, sizeof http, "127.0.0.1:%u", live->port + 1);
    expect(node_write_directory(live->directory, address, http, 0, &live->host),
           "the data directory of the node");
    node_read_address(address, &live->address);
    node_Founder founder = {.address = live->address};
    founder.key = live->host.key;
    node_Network network = {.balance = 1000000, .founders = &founder, .count = 1};
    expect(node_write_founding(live->directory, &network, true), "the network");
    FILE *config = fopen(live->config, "a");
    expect(config && fputs(service, config) >= 0 && fclose(config) == 0, "enr.toml");
    expect(pthread_create(&thread, NULL, run_node, live->config) == 0, "a thread");
}

/* Admits the guest as if it had been invited, and signs its record. */
static void invite_guest(Live *live)
{
    char path[100];
    node_Bytes text, admission;
    node_Network network;
    node_Peers peers;
    unsigned line;
    snprintf(path, sizeof path, "%s/network", live->directory);
    expect(node_read_file(path, 10000, &text) &&
               node_read_network((char *)text.data, &network, &line),
           path);
    crypto_sign_keypair(live->guest.key.ed25519, live->guest.secret);
    node_id_of(&live->guest.key, live->guest.id);
    admission = (node_Bytes){0};
    node_bytes_append(&admission, (uint8_t[NODE_SIGNATURE]){0}, NODE_SIGNATURE);
    node_admit(&live->host, &network, live->guest.key.ed25519, admission.data);
    node_peers_begin(&peers, &network, &live->guest);
    node_sign_own_record(&peers, live->host.key.ed25519, admission.data, &live->address, 1, 1);
    live->record[0] = NODE_PEERS;
    memcpy(live->record + 1, node_peer_with(&peers, live->guest.key.ed25519)->record, NODE_RECORD);
    node_peers_end(&peers);
    free(network.founders);
    node_bytes_free(&admission);
    node_bytes_free(&text);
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
                                        "payments?id=7",
                                        "tell",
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

static bool on_ready(void *user, node_Stream *stream)
{
    (void)user;
    node_stream_set_member(stream);
    return true;
}

static void on_message(void *user, node_Stream *stream, const uint8_t *data, size_t len)
{
    Live *live = user;
    (void)stream;
    if (len > 9 && data[0] == NODE_PRICED)
        live->answered = node_load_le(data + 1, 8);
}

static void on_closed(void *user, node_Stream *stream)
{
    Live *live = user;
    if (live->stream == stream)
        live->stream = NULL;
}

static void on_silence(uv_timer_t *timer)
{
    (void)timer;
    expect(false, "the node does not answer a member");
}

/* Sends a message followed by a price request. Messages are processed in order, so the price
   response proves that the message was processed. */
static void send_message(Live *live, const uint8_t *data, size_t size)
{
    uint8_t question[1 + PRICE_REQUEST_BYTES] = {NODE_PRICE};
    if (!live->stream) {
        live->stream = node_stream_connect(&live->listener, &live->address);
        expect(live->stream && node_stream_send(live->stream, live->record, sizeof live->record),
               "a stream to the node");
    }
    node_store_le(question + 1, ++live->asked, 8);
    node_stream_send(live->stream, data, size);
    node_stream_send(live->stream, question, sizeof question);
    uv_update_time(&live->loop);
    uv_timer_start(&live->timer, on_silence, TIMEOUT_S * 1000, 0);
    while (live->stream && live->answered != live->asked)
        uv_run(&live->loop, UV_RUN_ONCE);
    uv_timer_stop(&live->timer);
}

static void begin(Live *live)
{
    int node = -1;
    expect(sodium_init() >= 0 && uv_loop_init(&live->loop) == 0, "the libraries");
    live->port = 27000 + (unsigned)getpid() % 2500 * 2;
    atexit(remove_directory);
    found_network(live);
    for (int i = 0; node < 0 && i < TIMEOUT_S * 10; i++) {
        usleep(100000);
        node = call(live);
    }
    expect(node >= 0, "the node does not start");
    close(node);
    invite_guest(live);
    live->listener = (node_Listener){live,      &live->loop, &live->guest, on_ready, on_message,
                                     on_closed, 0,           NULL,         NULL};
    uv_timer_init(&live->loop, &live->timer);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static Live live;
    if (!live.port)
        begin(&live);
    if (size > 1 && data[0] % 2)
        send_message(&live, data + 1, size - 1);
    else if (size > 1)
        ask(&live, data[1], data + 2, size - 2);
    return 0;
}
