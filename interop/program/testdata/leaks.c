/* Sends ApiVersions to a port, and ends at once. */
#include <arpa/inet.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **args) {
    struct sockaddr_in to = {AF_INET, htons(atoi(args[count - 1])), {htonl(INADDR_LOOPBACK)}};
    int s = socket(AF_INET, SOCK_STREAM, 0);
    return connect(s, (void *)&to, sizeof to) || write(s, "\0\0\0\13\0\22\0\0\0\0\0\1\0\1x", 15) != 15;
}
