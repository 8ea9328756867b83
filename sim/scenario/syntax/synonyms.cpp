#include "sim/scenario/syntax/synonyms.hpp"

#include <algorithm>
#include <array>
#include <string>

namespace snowflk::sim::scenario {
namespace {

struct KeySynonyms {
  std::string_view key;
  std::array<std::string_view, 9> words;
};

constexpr auto kKeySynonyms = std::to_array<KeySynonyms>({
    {"crash", {"kill", "sigkill", "die", "down", "crash_node"}},
    {"power_cut", {"power_off", "poweroff", "power_loss", "power_failure", "unplug"}},
    {"stop", {"shutdown", "shut_down", "terminate", "sigterm"}},
    {"restart", {"start", "reboot", "recover", "revive", "boot", "up"}},
    {"pause", {"freeze", "suspend", "hang", "sigstop"}},
    {"resume", {"unpause", "unfreeze", "thaw", "continue"}},
    {"run", {"sleep", "wait", "delay", "tick", "time"}},
    {"until", {"wait_for", "wait_until", "await", "eventually"}},
    {"within", {"timeout", "deadline"}},
    {"expect", {"assert", "check", "verify", "require"}},
    {"split", {"partition", "netsplit"}},
    {"isolate", {"disconnect", "offline"}},
    {"cut", {"block", "sever"}},
    {"heal", {"reconnect", "connect", "rejoin", "unblock", "unpartition", "repair"}},
    {"propose", {"write", "read", "set", "get", "put", "send", "request", "submit", "command"}},
    {"campaign", {"elect", "election", "vote"}},
    {"transfer", {"step_down", "handover"}},
    {"change", {"add", "remove", "add_node", "remove_node", "promote", "reconfigure"}},
    {"compact", {"snapshot", "merge"}},
    {"drop", {"lose", "discard"}},
    {"flip_bit", {"corrupt", "rot", "bit_flip", "bitflip"}},
    {"wipe", {"erase", "format"}},
    {"fill", {"disk_full"}},
    {"jump", {"skew", "clock_skew"}},
    {"note", {"comment", "print"}},
    {"script", {"steps", "actions", "events"}},
    {"story", {"name", "title", "description"}},
    {"nodes", {"servers", "replicas", "cluster_size"}},
});

}  // namespace

const Key* find_key_by_synonym(const ObjectSchema& form, std::string_view word) {
  if (word.empty()) return nullptr;
  std::string lower_case{word};
  for (char& c : lower_case) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  for (const KeySynonyms& synonyms : kKeySynonyms) {
    if (std::ranges::count(synonyms.words, lower_case) != 0) return form.find(synonyms.key);
  }
  return nullptr;
}

}  // namespace snowflk::sim::scenario
