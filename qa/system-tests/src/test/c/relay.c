/*
 * A network with delay and loss between hosts in network namespaces; it needs no netem in the kernel. It treats all IPv4
 * packets alike, so that systems on TCP and systems on UDP can be compared.
 *
 *   relay SOCKET DEVICE HOSTS
 *
 * Host I is the namespace hI. It gets the TUN device DEVICE, and the packets for the address that ends in .I.
 * The program connects to the Unix socket SOCKET, and ends with that connection. Each line from there sets the
 * conditions, and is answered with the number of packets that the hosts have sent so far:
 *
 *   ONE_WAY_MICROSECONDS LOSS_PERCENT
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

enum { MAX_HOSTS = 32, MTU = 1500, SLOTS = 1 << 13, BURST = 64, LAST_BYTE_OF_TARGET = 19 };
#define SECOND 1000000000LL

/* All packets have the same delay, so they leave in the order in which they came. */
static struct packet {
	int64_t due;
	int to, length;
	unsigned char bytes[MTU];
} queue[SLOTS];
static unsigned head, tail;

static struct pollfd inputs[MAX_HOSTS + 1]; /* the socket, then the hosts */
static int hosts;
static int64_t delay;
static double loss_percent;
static long sent;

static int64_t now(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return time.tv_sec * SECOND + time.tv_nsec;
}

static int check(int result, const char *what)
{
	if (result >= 0)
		return result;
	perror(what);
	exit(1);
}

static int attach(int host, const char *device)
{
	struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
	char path[32];
	int tun;

	snprintf(path, sizeof path, "/run/netns/h%d", host);
	check(setns(check(open(path, O_RDONLY), path), CLONE_NEWNET), "setns");
	tun = check(open("/dev/net/tun", O_RDWR | O_NONBLOCK), "/dev/net/tun");
	snprintf(request.ifr_name, sizeof request.ifr_name, "%s", device);
	check(ioctl(tun, TUNSETIFF, &request), device);
	return tun;
}

static int connect_to(const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	int control = check(socket(AF_UNIX, SOCK_STREAM, 0), "socket");

	snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
	check(connect(control, (struct sockaddr *)&address, sizeof address), path);
	return control;
}

static void configure(FILE *control)
{
	char line[128];
	long micros;

	if (!fgets(line, sizeof line, control))
		exit(0);
	if (sscanf(line, "%ld %lf", &micros, &loss_percent) != 2) {
		fprintf(stderr, "expected ONE_WAY_MICROSECONDS LOSS_PERCENT, but got %s", line);
		exit(2);
	}
	delay = micros * 1000;
	dprintf(fileno(control), "%ld\n", sent);
}

/* While the queue is full, the packets wait in the device. */
static void receive(int from)
{
	if (head == tail)
		head = tail = 0; /* these slots are in the processor's cache */
	for (int i = 0; i < BURST && tail - head < SLOTS; i++) {
		struct packet *packet = &queue[tail % SLOTS];

		packet->length = (int)read(inputs[from].fd, packet->bytes, MTU);
		if (packet->length <= LAST_BYTE_OF_TARGET)
			return;
		packet->to = packet->bytes[LAST_BYTE_OF_TARGET];
		if (packet->bytes[0] >> 4 != 4 || packet->to < 1 || packet->to > hosts)
			continue;
		sent++;
		packet->due = now() + delay;
		if (drand48() * 100 >= loss_percent)
			tail++;
	}
}

/* Delivers what is due. Returns the nanoseconds until the next packet is. */
static int64_t deliver(void)
{
	for (; head != tail; head++) {
		struct packet *packet = &queue[head % SLOTS];
		int64_t left = packet->due - now();

		if (left > 0)
			return left;
		if (write(inputs[packet->to].fd, packet->bytes, (size_t)packet->length) < 0)
			continue; /* the device is down */
	}
	return SECOND;
}

int main(int argc, char **argv)
{
	FILE *control;

	if (argc != 4 || (hosts = atoi(argv[3])) < 1 || hosts > MAX_HOSTS) {
		fputs("usage: relay SOCKET DEVICE HOSTS\n", stderr);
		return 2;
	}
	for (int host = 1; host <= hosts; host++)
		inputs[host] = (struct pollfd){.fd = attach(host, argv[2]), .events = POLLIN};
	inputs[0] = (struct pollfd){.fd = connect_to(argv[1]), .events = POLLIN};
	control = fdopen(inputs[0].fd, "r");
	srand48(now());
	prctl(PR_SET_TIMERSLACK, 1);
	for (;;) {
		int64_t wait = deliver();

		if (ppoll(inputs, (nfds_t)hosts + 1, &(struct timespec){wait / SECOND, wait % SECOND}, NULL) <= 0)
			continue;
		if (inputs[0].revents)
			configure(control);
		for (int host = 1; host <= hosts; host++)
			if (inputs[host].revents)
				receive(host);
	}
}
