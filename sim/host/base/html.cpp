#include "sim/host/base/html.hpp"

#include <zlib.h>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"

namespace snowflk::host {

std::string escape_html(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      case '\'': out += "&#39;"; break;
      default: out += c;
    }
  }
  return out;
}

namespace {

constexpr std::string_view kSecondRunPlaceholder = "<!--second-->";

std::string zlib_compress(const std::string& bytes) {
  uLongf size = ::compressBound(bytes.size());
  std::string out(size, '\0');
  const int status = ::compress2(reinterpret_cast<Bytef*>(out.data()), &size,
                                 reinterpret_cast<const Bytef*>(bytes.data()), bytes.size(), 6);
  // Cannot fail: compressBound() sized the buffer, and running out of memory aborts anyway.
  SNOWFLK_ASSERT(status == Z_OK);
  out.resize(size);
  return out;
}

std::string as_base64(std::string_view bytes) {
  constexpr std::string_view kDigits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string out;
  out.reserve((bytes.size() + 2) / 3 * 4);
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    const std::string_view triplet = bytes.substr(at, 3);
    u32 bits = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      bits = bits << 8 | (i < triplet.size() ? static_cast<unsigned char>(triplet[i]) : 0U);
    }
    for (std::size_t i = 0; i < 4; ++i) {
      out += i <= triplet.size() ? kDigits[bits >> (18 - 6 * i) & 63] : '=';
    }
  }
  return out;
}

}  // namespace

std::string embed_run_in_html(const std::string& run, std::string_view page) {
  const std::size_t offset = page.find(kRunPlaceholder);
  SNOWFLK_ASSERT(offset != page.npos);
  std::string html{page.substr(0, offset)};
  html += as_base64(zlib_compress(run));
  return html += page.substr(offset + kRunPlaceholder.size());
}

std::string with_second_run(std::string page, std::string_view other) {
  // The payload of `other` starts at the offset of the placeholder in the template.
  const std::size_t begin = viewer_page().find(kRunPlaceholder);
  const std::size_t end = other.find('<', begin);
  const std::size_t offset = page.find(kSecondRunPlaceholder);
  SNOWFLK_ASSERT(end != other.npos && offset != page.npos);
  return page.replace(offset, kSecondRunPlaceholder.size(), other.substr(begin, end - begin));
}

}  // namespace snowflk::host
