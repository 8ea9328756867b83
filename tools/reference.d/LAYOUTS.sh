# shellcheck shell=bash disable=SC2016  # The backticks are those of Markdown.
# The head comments and the declarations of the files that define a format.

section() {  # section TITLE FILE: the functions below then read FILE
  file=$2
  printf '\n## %s\n\n[`%s`](../../%s)\n' "$1" "$file" "$file"
  printf '\n```text\n%s\n```\n' "$(sed -E '/^[^/]/Q; s|^// ?||' "$file")"
}

excerpt() {  # excerpt FIRST LAST: fails if no line matches FIRST
  printf '\n```cpp\n'
  sed -n "/$1/,/$2/p" "$file" | grep .
  echo '```'
}

# The rows of kRows. A rule is a string, or the name of one in the header.
recovery_table() {
  printf '\n| standing | head | body | class | rule |\n| --- | --- | --- | --- | --- |\n'
  tr -s '\n ' ' ' <"${file%.hpp}.cpp" | grep -oP '(\{[\w, ]+\}, ){3}Verdict::[^}]+' |
    sed -f <(sed -nE 's|.* (k\w+) = (".*");.*|s/rules::\1$/\2/|p' "$file") |
    sed -E 's/\{([^}]+)\},/| \1/g; s/Verdict::(\w+), "(.*)"/| \1 | `\2` |/; s/\bk([A-Z])/\l\1/g'
}

echo '# Layouts on the wire and on disk'
section Frame core/wire/frame.hpp
section 'Faults of a frame' core/wire/frame_fault.hpp
excerpt '^SNOWFLK_ENUM' '^bool ends_stream'
section Fields core/trace/codec.hpp
section 'Limits of frames and requests' core/wire/limits.hpp
excerpt 'kFrameBytesMax =' 'kReplyDepthMax ='
section Configuration core/raft/configuration.hpp
section 'Part of a snapshot' core/node/snapshot/snapshot_parts.hpp
section Command core/kv/command.hpp
section Ops core/kv/op.hpp
excerpt 'Logs hold these numbers' '^});'
section 'Watch table' core/kv/watch_table.hpp
section 'Command of a type' core/typed/typed_service.hpp
section 'State of a type' core/typed/versioned.hpp
section 'Command of the node' core/machine/node_command.hpp
section Reply core/machine/reply.hpp
section Directory core/bitcask/io/disk.hpp
section Envelope core/bitcask/format/envelope.hpp
section Metadata core/bitcask/format/meta.hpp
section Ids core/bitcask/format/directory_ids.hpp
section 'Log end' core/bitcask/format/log_end.hpp
section Manifest core/bitcask/format/manifest.hpp
section Segment core/bitcask/format/segment.hpp
section Batch core/bitcask/format/batch.hpp
section Record core/bitcask/format/record.hpp
section Hint core/bitcask/format/hint.hpp
section 'State of a snapshot' core/node/snapshot/snapshot_state.hpp
excerpt '^struct SnapshotState' '^};'
section Checkpoint core/node/snapshot/install_checkpoint.hpp
section 'Merged file' core/bitcask/format/merged_file.hpp
section 'Rules of recovery' core/bitcask/recovery/classify.hpp
recovery_table
excerpt 'What the rest of the log proves' '^$'
excerpt '^namespace rules' '^}'
