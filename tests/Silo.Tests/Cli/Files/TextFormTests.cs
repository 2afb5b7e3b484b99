using TimeMachine.Cli.Files;
using TimeMachine.Cli.Imports;
using TimeMachine.Cli.Shell;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class TextFormTests
{
    [Theory]
    [InlineData("2030-01-31 19:00", null, "2030-01-31T18:00:00Z")]
    [InlineData("2030/7/1", null, "2030-06-30T22:00:00Z")]
    [InlineData("31/01/2030 19:00:00,0001", null, "2030-01-31T18:00:00.001Z")]
    [InlineData("1/31/2030 12:30\u202FAM", null, "2030-01-30T23:30:00Z")]
    [InlineData("03.04.2030 12:00", null, "2030-04-03T10:00:00Z")]
    [InlineData("03/04/2030 12 pm", "mdy", "2030-03-04T11:00:00Z")]
    [InlineData("03-Apr-60 9:00", "dmy", "2060-04-03T07:00:00Z")]
    [InlineData("Thursday, January 31st, 2030 at 7:00 PM", null, "2030-01-31T18:00:00Z")]
    [InlineData("31 Jan 2030 20:00 GMT+2", null, "2030-01-31T18:00:00Z")]
    [InlineData("2030-01-31T12:30-0530", "dmy", "2030-01-31T18:00:00Z")]
    [InlineData("2030-01-31 09:00 Asia/Tokyo", null, "2030-01-31T00:00:00Z")]
    public void A_time_is_read_in_its_usual_spellings(string text, string? order, string utc) =>
        Assert.Equal(utc, Read(text, order));

    [Theory]
    [InlineData("03/04/27", null, "--date-order ymd for 27 April 2003")]
    [InlineData("31/01/2030", "mdy", "not a valid date with --date-order mdy")]
    [InlineData("2030-02-30", null, "not a valid date")]
    [InlineData("2030-01-31 13:00 PM", null, "hour")]
    [InlineData("2030-03-31 02:30", null, "does not exist in Europe/Berlin")]
    [InlineData("2030-10-27 02:30", null, "--clock-change")]
    public void A_time_is_never_guessed(string text, string? order, string message) => Assert.Contains(
        message, Assert.Throws<FormatException>(() => Read(text, order)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("2030-03-31")]
    [InlineData("2030-10-27")]
    public void An_option_decides_at_a_change_of_the_clocks(string day) => Assert.Equal(
        ($"{day}T00:30:00Z", $"{day}T01:30:00Z"),
        (Read($"{day} 02:30", null, "earlier"), Read($"{day} 02:30", null, "later")));

    [Fact]
    public void Any_text_survives_YAML_and_CSV_and_starts_no_formula()
    {
        string[] parts =
        [
            .. "=+-@'\";\t\r\n #:*&!|>[{\\a0.ë\u00A0\u0085\u2028\u202E\uFEFF\u001B".Select(letter => $"{letter}"),
            "null", "no", "<<", "1e3", "😀",
        ];
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var text = string.Concat(random.GetItems(parts, random.Next(5)));
            var json = $"{{{JsonText.Quote(text)}:[{JsonText.Quote(text)},1.50,null,{{}},[]]}}";

            var yaml = string.Concat(YamlOutput.PiecesOf(JsonTree.Of(() => json)));
            Assert.Equal([json], new YamlInput(yaml, new FileLimits(long.MaxValue)).ReadDocuments());
            Assert.Equal(text, Formulas.Restore(Formulas.Disarm(text)));
            Assert.DoesNotMatch("(^|[;\t\r\n])[ \"]*[-=+@]", Formulas.Disarm(text));
        }
    }

    private static string Read(string text, string? order, string? clockChange = null) =>
        Output.TextOfTime(new WrittenTimes(Zones.Named("Europe/Berlin"), order, clockChange).MsOf(text));
}
