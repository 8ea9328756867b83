#!/usr/bin/env escript
%% Erlang's virtual machine, with a process that gossips. Keys and values are integers, so patterns
%% suffice to read a message.
-mode(compile).

main(_) -> serve(#{}).

serve(Data) ->
    Line = io:get_line(""),
    serve(handle(field(Line, "type"), field(Line, "dest"), Line, Data)).

handle("gossip", _, _, Data) ->
    Data;
handle("init", Name, Line, Data) ->
    reply(Line, "\"init_ok\""),
    spawn_link(fun() -> gossip(Name) end),
    Data;
handle(Type, "n1", Line, Data) ->
    Key = field(Line, "key"),
    {Answer, Next} = execute(Type, Key, maps:get(Key, Data, none), Line, Data),
    reply(Line, Answer),
    Next;
handle(_, _, Line, Data) ->
    send(field(Line, "src"), "n1", capture(Line, "\"body\":{(.*)}}")),
    Data.

execute("write", Key, _, Line, Data) ->
    {"\"write_ok\"", Data#{Key => field(Line, "value")}};
execute(_, _, none, _, Data) ->
    {"\"error\",\"code\":20", Data};
execute("read", _, Old, _, Data) ->
    {["\"read_ok\",\"value\":", Old], Data};
execute("cas", Key, Old, Line, Data) ->
    case field(Line, "from") of
        Old -> {"\"cas_ok\"", Data#{Key => field(Line, "to")}};
        _ -> {"\"error\",\"code\":22", Data}
    end.

gossip(Name) ->
    timer:sleep(50 + rand:uniform(50)),
    send(Name, "n1", ["\"type\":\"gossip\",\"now\":", integer_to_list(os:system_time())]),
    gossip(Name).

field(Line, Name) -> capture(Line, ["\"", Name, "\":\"?([^\",}]*)"]).

capture(Line, Pattern) ->
    {match, [Text]} = re:run(Line, Pattern, [{capture, all_but_first, list}]),
    Text.

reply(Line, Type) ->
    Fields = ["\"in_reply_to\":", field(Line, "msg_id"), ",\"type\":", Type],
    send(field(Line, "dest"), field(Line, "src"), Fields).

send(Source, Destination, Fields) ->
    io:format("{\"src\":\"~s\",\"dest\":\"~s\",\"body\":{~s}}~n", [Source, Destination, Fields]).
