// Input that is parsed before authentication: HTTP, the users file, and certificate names.
#include "real/access/peer_name.hpp"
#include "real/access/users.hpp"
#include "real/http/http_message.hpp"
#include "tests/fuzz/targets.hpp"

namespace snowflk::fuzz {

void http_request(Bytes input) {
  const auto request = real::parse_http(as_text(input));
  if (!request) return;
  SNOWFLK_ASSERT(as_text(input).starts_with(request->method + " " + request->path));
  SNOWFLK_ASSERT(request->path.starts_with('/') && !request->host.contains("\r\n"));
}

void users_file(Bytes input) {
  const std::string_view text = as_text(input);
  const auto password = real::parse_password(text, "file");
  SNOWFLK_ASSERT(!password || (!password->empty() && text.contains(*password)));
  const auto users = real::Users::parse(text, "users");
  SNOWFLK_ASSERT(users ? users->size() > 0 : users.error().text.starts_with("users"));
  SNOWFLK_ASSERT(!users || !users->anonymous() || text.contains("nopass"));
}

void peer_name(Bytes input) {
  const auto name = real::parse_peer_name(as_text(input));
  SNOWFLK_ASSERT(!name || real::uri_of(*name) == as_text(input));
}

}  // namespace snowflk::fuzz
