%% -*- erlang -*-
%% Reads one request from standard input. See erlang.py.
main([]) ->
    {ok, Request} = io:read(""),
    run(Request).

run({encode, Terms}) ->
    [io:format("~s~n", [binary:encode_hex(term_to_binary(Term, Options))]) || {Term, Options} <- Terms];
run({dump, Path, Tables}) ->
    ok = mnesia:start(),
    Header = {tables, [{Name, [{record_name, Name}, {attributes, Fields}]} || {Name, Fields, _} <- Tables]},
    Terms = [Header | lists:append([through_mnesia(Table) || Table <- Tables])],
    ok = file:write_file(Path, [io_lib:format("~p.~n", [Term]) || Term <- Terms]).

%% Returns the rows of a table in Mnesia's order.
through_mnesia({Name, Fields, Rows}) ->
    {atomic, ok} = mnesia:create_table(Name, [{attributes, Fields}, {type, bag}]),
    [ok = mnesia:dirty_write(erlang:insert_element(1, Row, Name)) || Row <- Rows],
    mnesia:dirty_match_object(mnesia:table_info(Name, wild_pattern)).
