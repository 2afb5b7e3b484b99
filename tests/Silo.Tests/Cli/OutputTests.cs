namespace TimeMachine.Silo.Tests.Cli;

/// <summary>Checks how <c>tm</c> prints given responses.</summary>
public sealed class OutputTests
{
    private static readonly string LongId = new('x', 256);
    private static readonly string Reason = "no address " + new string('y', 1_000);
    private static readonly string Jobs = $$$"""
        {"cursor":null,"jobs":[
        {"id":"{{{LongId}}}","state":"dead","trigger_time":1893456027820,"route":"hook","attempt_count":1,
        "attempts":[{"status":422,"error":"status","message":"{{{Reason}}}"}]},
        {"id":"a\u202Eb","state":"scheduled","meta":{"Paid_at":1.5},"tags":{"a.b":"=1"}}]}
        """;

    [Theory]
    [InlineData(40, "ID")]
    [InlineData(80, "ID STATE LAST_ERROR")]
    [InlineData(160, "ID STATE TRIGGER_TIME ROUTE ATTEMPT_COUNT LAST_ERROR")]
    public async Task A_table_fits_its_terminal_and_keeps_the_most_useful_columns(int width, string header)
    {
        var result = await RunAsync("job list shop c", Jobs, width);

        var lines = result.Output.Split('\n');
        Assert.InRange(lines.Max(line => line.Length), width - 1, width);
        Assert.Equal(header.Split(' '), lines[0].Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains("--wide", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("--wide", 80)]
    public async Task A_pipe_and_a_wide_table_get_whole_values(string option, int? width)
    {
        var result = await RunAsync($"job list shop c {option}", Jobs, width);

        Assert.Matches($@"\n{LongId}  dead +2030-01-01T00:00:27\.820Z .* status 422: {Reason}\n", result.Output);
        Assert.Empty(result.Errors);
    }

    [Theory]
    [InlineData("注", 8)]
    [InlineData("😀", 8)]
    [InlineData("e\u0301", 17)]
    public async Task A_text_is_cut_between_characters_by_their_width_on_the_screen(string character, int keptCount)
    {
        var page = $$"""{"cursor":null,"jobs":[{"route":"{{string.Concat(Enumerable.Repeat(character, 30))}}"}]}""";

        var result = await RunAsync("job list shop c --columns route", page, width: 20);

        Assert.Equal($"ROUTE\n{string.Concat(Enumerable.Repeat(character, keptCount))}...\n", result.Output);
    }

    [Theory]
    [InlineData(null, "a\u202Eb")]
    [InlineData(80, @"a\u202Eb")]
    public async Task Ids_are_exact_in_a_pipe_and_escaped_on_a_terminal(int? width, string id) =>
        Assert.Equal($"{LongId}\n{id}\n", (await RunAsync("job list shop c --ids", Jobs, width)).Output);

    [Theory]
    [InlineData("table", "scheduled  1.5           =1        -\n")]
    [InlineData("csv", "state,meta.Paid_at,tags.a.b,stat\r\ndead,,,\r\nscheduled,1.5,'=1,\r\n")]
    public async Task Columns_are_chosen_by_name_and_a_misspelled_one_is_reported(string format, string end)
    {
        var result = await RunAsync($"job list shop c --columns STATE,meta.Paid_at,tags.a.b,stat -o {format}", Jobs);

        Assert.EndsWith(end, result.Output, StringComparison.Ordinal);
        Assert.StartsWith("No item has stat. The first one has these", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Columns_of_zeros_are_left_out_before_the_others()
    {
        const string Counts = """{"cursor":null,"groups":[{"name":"a","states":{"claimed":0,"dead":7}}]}""";

        var result = await RunAsync("job count shop --by route", Counts, width: 20);

        Assert.Equal("NAME  STATES.DEAD\na     7\n", result.Output);
    }

    [Fact]
    public async Task A_lateness_is_shown_in_larger_units()
    {
        const string Activity = """{"minutes":[],"complete":true,"routes":[{"lateness":{"p99_ms":764182}}]}""";

        Assert.Matches(@"764182 \(12m44\.182s\)", (await RunAsync("activity shop", Activity)).Output);
    }

    [Fact]
    public async Task A_route_shows_its_run_time_and_a_job_its_last_attempt()
    {
        const string Activity = """{"minutes":[],"complete":true,"routes":[{"id":"r","duration":{"p99_ms":2500}}]}""";
        const string Job = """
            {"version":1,"last_attempt":{"n":2,"at":1893456000000,"ms":12,"trace_id":"ab","worker":"one"}}
            """;

        var routes = (await RunAsync("activity shop", Activity)).Output;
        var job = (await RunAsync("job get shop c a", Job)).Output;

        Assert.Matches(@"DURATION\.P99_MS(?s:.*) 2500 \(2\.5s\)", routes);
        Assert.Matches("last_attempt  n 2, at 2030-01-01T00:00:00Z, ms 12, trace_id ab, worker one", job);
    }

    [Fact]
    public async Task Nodes_are_sorted_for_people_but_not_in_JSON()
    {
        const string Nodes = """{"nodes":[{"node_id":"node2"},{"node_id":"node10"},{"node_id":"node1"}]}""";

        Assert.Equal("node1\nnode2\nnode10\n", (await RunAsync("cluster nodes -q", Nodes)).Output);
        Assert.Matches("^.*node2.*\n.*node10", (await RunAsync("cluster nodes -o ndjson", Nodes)).Output);
    }

    [Theory]
    [InlineData("job replay shop --all --dry-run", "leaves out 2 jobs")]
    [InlineData("job replay shop --finished-from yesterday --finished-to today --dry-run", "retention is 1h")]
    [InlineData("job get shop c a", @"\n +one\n +two\n(?s:.*)--keep-responses")]
    [InlineData("activity shop --route r --range week", @"P50_MS\n\n(?s:.*)500 +status +one two(?s:.*)left out")]
    public async Task An_operator_sees_what_failed_and_what_is_left_out(string line, string pattern)
    {
        var response = $$$"""
            {"total":3,"expected":1,"effective":{"finished_retention_ms":3600000},"complete":true,"changes":[],
            "exact":true,"action":"replay","version":1,"points":[{"succeeded":0,"failed":0}],"attempts":[
            {"at":1,"job":{"id":"{{{LongId}}}"},"status":500,"error":"status","message":"one\ntwo"},
            {"status":500,"error":"status"}]}
            """;

        var result = await RunAsync(line, response, width: 80);

        Assert.Matches(pattern, result.Output.ReplaceLineEndings("\n") + result.Errors);
    }

    [Theory]
    [InlineData("--columns state,data.state,tags.state", "STATE +DATA.STATE +TAGS.STATE\nrunning +claimed +claimed\n")]
    [InlineData("--columns state,meta.state", "STATE +DATA.STATE\nrunning +claimed\n")]
    [InlineData("--columns state,data.state -o csv", "state,meta.state\r\nclaimed,claimed\r\n")]
    [InlineData("-o ndjson", "^{\"state\":\"claimed\",\"meta\":")]
    public async Task Only_a_table_has_the_words_of_the_console(string options, string pattern)
    {
        const string Page = """
            {"cursor":null,"jobs":[{"state":"claimed","meta":{"state":"claimed"},"tags":{"state":"claimed"}}]}
            """;

        Assert.Matches(pattern, (await RunAsync($"job list shop c {options}", Page, width: 200)).Output);
        Assert.Matches(pattern, (await RunAsync($"job list shop c {options}", Page)).Output);
    }

    [Theory]
    [InlineData("job get shop c a", "state +succeeded\ndata +7\ntags.state +delivered\n")]
    [InlineData("job count shop", "states.running +1\nstates.succeeded +2\n")]
    [InlineData("events shop --once", "Z +succeeded +r +c/a\n")]
    public async Task Jobs_counts_and_events_have_those_words_in_a_pipe_too(string line, string pattern)
    {
        const string Response = """
            {"state":"delivered","meta":7,"tags":{"state":"delivered"},"states":{"claimed":1,"delivered":2},
            "exact":true,"cursor":"1","more":false,"gap":false,
            "events":[{"at":0,"state":"delivered","route":"r","collection":"c","id":"a"}]}
            """;

        var shown = await RunAsync(line, Response, width: 200);
        var piped = await RunAsync(line, Response);

        Assert.Matches(pattern, shown.Output);
        Assert.Equal(shown.Output, piped.Output);
    }

    private static async Task<TmResult> RunAsync(string line, string response, int? width = null)
    {
        using var tm = new TmShell { Handler = new Fixed(response), Width = width };
        return await tm.RunAsync(line);
    }

    private sealed class Fixed(string response) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent(response) });
    }
}
