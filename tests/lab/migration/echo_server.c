// A guest's /application: echoes one TCP connection on port 7, so a client cannot reconnect unnoticed.
#include <netinet/in.h>
#include <unistd.h>

int main(void) {
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (const struct sockaddr*)&address, sizeof address) != 0 || listen(listener, 1) != 0) return 1;
  const int client = accept(listener, NULL, NULL);
  close(listener);
  for (char byte; read(client, &byte, 1) == 1;)
    if (write(client, &byte, 1) != 1) return 1;
  return 0;
}
