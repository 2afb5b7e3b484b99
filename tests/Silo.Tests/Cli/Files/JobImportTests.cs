using System.Text;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class JobImportTests(TutorialNode node) : FileTests(node)
{
    private const string Job = """{"id":"007","route":"hook","trigger_time":3786912000000,"meta":{"n":"Zoë"}}""";
    private const string Csv = "id,route,trigger_time,meta.n\n007,hook,2090-01-01T00:00Z,Zoë\n";
    private const string Stored = """007 3786912000000 {"n":"Zoë"}""";

    [Fact]
    public async Task A_tag_has_its_stored_form_as_in_a_list()
    {
        const string Line = """{"id":"a","route":"hook","delay_ms":9000000,"tags":{"t":"VALUE"}}""";
        await CreateRouteAsync();

        AssertRefused("%2C for a comma", await RunAsync($"job import {Db} c", Line.Replace("VALUE", "x,y")));
        AssertDone(await RunAsync($"job import {Db} c", Line.Replace("VALUE", "x%2Cy%20%0A")));

        Assert.Equal(["a"], await ListAsync($"job search {Db} --tag t=x%2Cy%20%0A", "id"));
    }

    [Fact]
    public async Task A_repeated_id_does_not_replace_its_first_job() => AssertRefused(
        "An earlier job of the file also has the id", await RunAsync($"job import {Db} c --replace", $"{Job}\n{Job}"));

    [Fact]
    public async Task Each_form_of_a_file_gives_the_job_of_the_clean_file()
    {
        string[] texts =
        [
            Job, $"\r\r{Job}\r", $"[\n  {Job},\n]", $$"""{"jobs":[{{Job}}],"cursor":null}""", "{\n" + Job[1..],
            Job.Replace("000,", "000.0,", StringComparison.Ordinal), Csv, Csv.Replace(',', '\t'),
            Csv.Replace('\n', '\r'), "sep=|\n" + Csv.Replace(',', '|'),
            "[Jobs]\r\n;;;;\r\nID ;Route;Trigger Time;META.n;\r\n\r\n007; hook ;1.1.2090 1:00;\"Zoë\";\r\n;;;;\r\n",
            "meta,id,trigger_time\n\"{\"\"n\"\":\"\"Zoë\"\"}\",007,\"3,786,912,000,000\"",
            "meta\tid\ttrigger_time\n{\"n\":\"Zoë\"}\t007\t3.786912000000E+12",
            "Due,Notes,id,meta.n\n1 Jan 2090 1:00 AM,\"a\nb\",007,Zoë",
        ];
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32];
        var files = texts.Select(Encoding.UTF8.GetBytes)
            .Concat(encodings.Select(encoding => encoding.GetBytes("\uFEFF" + Csv)));
        const string Options = "--zone Europe/Berlin --column due=trigger_time --ignore-column notes --route hook";
        await CreateRouteAsync();

        foreach (var (index, file) in files.Index())
        {
            AssertDone(await RunAsync($"job import {Db} c{index} {Options}", file));
            Assert.Equal([Stored], await JobsAsync($"c{index}"));
        }
    }

    [Theory]
    [InlineData("""{"id":42,"route":"hook","delay_ms":1}""", "line 1: id must be a string.")]
    [InlineData("""{"route":"hook","delay_ms":1.5}""", "line 1: delay_ms must be a whole number")]
    [InlineData("""{"route":"hook","trigger_time":1e25}""", "trigger_time must be whole milliseconds")]
    [InlineData("""{"route":"hook","tags":{"a":1}}""", "tags must be an object whose values are strings.")]
    [InlineData("""{"route":"\ud800"}""", "route must be valid Unicode")]
    [InlineData("""{"id":"a","id":"b"}""", "line 1: id is given twice.")]
    [InlineData("{'id':1}", "line 1: The JSON is not valid at character 2. Use straight double quotes.")]
    [InlineData($"[{Job},\n{{\n\"id\":}}]", "line 3, item 2: The JSON is not valid at character 6.")]
    [InlineData($"[{Job}", "The array has no closing bracket.")]
    [InlineData("0 9 * * * /bin/report", "The file is a crontab.")]
    [InlineData("ID  STATE\na   dead", "Write the list with --output json")]
    [InlineData("id,route,expire\n", "line 1, column 3: 'expire' is not a field.")]
    [InlineData("id,route,ID\n", "line 1, column 3: id has two columns.")]
    [InlineData("a,hook,2090-01-01T00:00Z,x\n" + Csv, "line 1: This looks like a row of the table")]
    [InlineData(Csv + "a,hook,now,\"x\ny\"\n\nb,hook,03/04/2027,x", "line 6, column 3: trigger_time '03/04/2027' is "
        + "ambiguous. Add --date-order dmy for 3 April 2027, or --date-order mdy for 4 March 2027.")]
    [InlineData(Csv + "b,hook,203001311900,x", "is too small for milliseconds")]
    [InlineData("""[{"route":"hook","trigger_time":47514}]""", "serial number")]
    [InlineData(Csv + "b,hook,31.01.2030 9:00-10:00,x", "may be a range of times")]
    [InlineData(Csv + "'+4915112345,hook,now,x", "line 3, column 1: The apostrophe")]
    [InlineData("route,delay_ms,stopped\nhook,1,WAHR", "stopped must be true or false")]
    [InlineData(Csv + "b,hook,47514.75,x", "serial number")]
    [InlineData(Csv + "b,hook,3.78691E+12,x", "was rounded by a spreadsheet")]
    [InlineData(Csv + "1.23457E+15,hook,now,x", "line 3, column 1: id '1.23457E+15' was rounded")]
    [InlineData(Csv + "b,hook,now,#N/A", "line 3, column 4: #N/A is an error of the spreadsheet.")]
    [InlineData(Csv + "b,hook,now,x,y", "line 3, column 5: The header has no name")]
    [InlineData(Csv + "b,hook,now", "line 3: The row has only 3")]
    [InlineData(Csv + "b,hook,now,\"x\nc,hook,now,y", "line 3: A cell's quotes do not match.")]
    [InlineData(Csv + "007,hook,now,x", "line 3, column 1: An earlier job of the file also has the id '007'.")]
    [InlineData(Csv + "b,hook,2900-01-01T00:00Z,x", "line 3, column 3: trigger_time must be at most 100 years")]
    [InlineData("route;delay_ms\nhook;60.000", "'60.000' can be 60 or 60000.")]
    public async Task An_error_names_its_place_and_its_cause(string file, string message)
    {
        var result = await RunAsync($"job import {Db} c", file);

        AssertRefused(message, result);
        Assert.Empty(result.Output);
    }

    [Fact]
    public async Task An_invalid_byte_is_refused_with_its_line_even_after_a_byte_order_mark()
    {
        byte[] file = [.. Encoding.UTF8.Preamble, .. Encoding.Latin1.GetBytes(new string('\n', 20_000) + Job)];
        await CreateRouteAsync();

        foreach (var command in (string[])[$"job import {Db} c", "apply", $"schedule import {Db} c --route hook"])
        {
            AssertRefused("line 20001: The input is not UTF-8.", await RunAsync(command, file), status: 2);
        }

        AssertRefused("line 20001", await Tm.RunAsync($"job create {Db} c --route hook --in 1h --data @~/file"), 2);
        AssertRefused("line 20001", await RunAsync($"job import {Db} c --encoding windows-1252", file), status: 2);
        AssertDone(await RunAsync($"job import {Db} c --encoding windows-1252", file[3..]));
        Assert.Equal([Stored], await JobsAsync("c"));
    }

    [Fact]
    public async Task UTF_16_without_a_byte_order_mark_needs_its_name()
    {
        var file = Encoding.Unicode.GetBytes(Job);
        await CreateRouteAsync();

        AssertRefused("UTF-16 without a byte order mark", await RunAsync($"job import {Db} c", file), status: 2);
        AssertDone(await RunAsync($"job import {Db} c --encoding utf-16", file));

        Assert.Equal([Stored], await JobsAsync("c"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("\uFEFF")]
    public async Task A_replacement_character_in_UTF_8_is_data(string mark)
    {
        await CreateRouteAsync();

        AssertDone(await RunAsync($"job import {Db} c", Encoding.UTF8.GetBytes(mark + Job.Replace('ë', '\uFFFD'))));

        Assert.Equal([Stored.Replace('ë', '\uFFFD')], await JobsAsync("c"));
    }

    [Fact]
    public async Task The_start_of_a_running_job_is_ignored()
    {
        await CreateRouteAsync();

        AssertDone(await RunAsync($"job import {Db} c", """{"state":"claimed","started_at":1,""" + Job[1..]));

        Assert.Equal([Stored], await JobsAsync("c"));
    }

    [Fact]
    public async Task An_endless_cell_is_refused_at_the_limit() => AssertRefused(
        "line 3: The entry that begins here is longer than 4 MiB.",
        await RunAsync($"job import {Db} c", Csv + "\"" + new string('a', 5_000_000)));

    [Theory]
    [InlineData(Csv + "b,none,now,x", "", 0)]
    [InlineData(Csv + "b,none,now,x\nc,hook,never,x", "--on-error skip", 1)]
    [InlineData(Job + "\n{\"route\":\"none\",\"delay_ms\":1}", "--on-error stop", 0)]
    [InlineData(Job + "\n{\"route\":\"none\",\"delay_ms\":1}\n{\"route\":\"hook\",\"delay_ms\":-1}", "", 1)]
    public async Task An_error_stops_all_jobs_except_on_request_and_as_released(string file, string option, int count)
    {
        await CreateRouteAsync();

        AssertRefused("route", await RunAsync($"job import {Db} c {option}", file));

        Assert.Equal(count, (await JobsAsync("c")).Length);
    }

    [Theory]
    [InlineData("json")]
    [InlineData("ndjson")]
    [InlineData("csv")]
    public async Task A_list_can_be_copied_and_edited_without_its_finished_jobs(string format)
    {
        string[] fields = ["id", "trigger_time", "meta", "tags", "mode", "expire_after_ms"];
        await CreateRouteAsync();
        AssertDone(await RunAsync($"job import {Db} c", """
            {"id":"=1+1","route":"hook","delay_ms":9000001,"meta":{ "old": 1.50 },"tags":{"a":"x;=y"}}
            {"id":"'@a","route":"hook","delay_ms":9000000,"meta":-1,"mode":"at_most_once","expire_after_ms":5}
            {"id":" b ","route":"hook","delay_ms":9000000,"meta":null}
            {"id":"#N/A","route":"hook","delay_ms":9000000,"meta":"1E+15"}
            {"id":"gone","route":"hook","delay_ms":9000000}
            """));
        await Tm.OutputAsync($"job cancel {Db} c gone");
        var waiting = await ListAsync($"job list {Db} c --state scheduled", fields);
        var list = await Tm.OutputAsync($"job list {Db} c -o {format}");

        var copied = await RunAsync($"job import {Db} copy", list);
        AssertDone(await RunAsync($"job import {Db} c --replace", Edit(list)));

        Assert.Matches("(?s)created +4\n.*skipped +1\n", copied.Output);
        Assert.Equal(waiting, await ListAsync($"job list {Db} copy", fields));
        Assert.Equal(waiting.Select(Edit), await ListAsync($"job list {Db} c --state scheduled", fields));
        Assert.DoesNotMatch("[\n,;]\"?[-=+@]", format == "csv" ? list : "");

        static string Edit(string text) => text.Replace("old", "new", StringComparison.Ordinal);
    }

    private Task<string[]> JobsAsync(string name) => ListAsync($"job list {Db} {name}", "id", "trigger_time", "meta");
}
