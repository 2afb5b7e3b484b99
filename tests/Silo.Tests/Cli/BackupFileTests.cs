using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Silo.Tests.Cli;

/// <summary>The check of a file before a restore. The sample was written by the release that it is named after.
/// </summary>
public sealed class BackupFileTests : IDisposable
{
    internal static readonly string Sample =
        Path.Combine(Repository.Root, "tests", "Silo.Tests", "Cli", "d12d3968.backup");

    private const int JobsLine = 4;
    private const int RoutesLine = 8;
    private const int LastLine = 9;
    private readonly TmShell _tm = new();

    private string FilePath => Path.Combine(_tm.Directory, "backup");

    public void Dispose() => _tm.Dispose();

    [Theory]
    [InlineData("", "\n", "\n", "utf-8")]
    [InlineData("\uFEFF", "\r\n", "\r\n", "utf-8")]
    [InlineData("\uFEFF", "\r\n", "\r\n", "utf-16")]
    [InlineData("", "\n", "", "utf-8")]
    [InlineData("", "\r", "\r", "utf-8")]
    [InlineData("\n", "\n\n", "\n \n", "utf-8")]
    public async Task A_backup_survives_the_habits_of_editors_and_shells(
        string start, string lineEnd, string end, string encoding)
    {
        var text = start + string.Join(lineEnd, File.ReadLines(Sample)) + end;

        var result = await CheckAsync(Encoding.GetEncoding(encoding).GetBytes(text));

        Assert.True(result.Status == 0, result.Errors);
        Assert.Equal(2, (int)JsonNode.Parse(result.Output)!["jobs"]!);
    }

    [Theory]
    [InlineData("offset", "1")]
    [InlineData("offset", "137170518015")]
    [InlineData("jobs", "7")]
    [InlineData("databases", "0")]
    [InlineData("keys", "1")]
    [InlineData("routes", "3")]
    [InlineData("schedules", "0")]
    [InlineData("ended_at", "\"yesterday\"")]
    [InlineData("unknown", "1")]
    public async Task A_changed_last_line_is_refused(string field, string value)
    {
        var result = await CheckAsync(Changed(LastLine, field, value));

        AssertRefused(result, $"line {LastLine}", $"'{field}'");
    }

    [Fact]
    public async Task Each_field_of_each_line_is_checked_even_if_the_checksum_is_right()
    {
        string?[] values = [null, "null", "true", "-1", "1.5", "1e30", "[null]", "[{}]", "{}", "\"\"", "\"\\ud800\""];
        foreach (var line in (int[])[1, JobsLine, RoutesLine, LastLine])
        {
            foreach (var (field, _) in JsonNode.Parse(File.ReadLines(Sample).ElementAt(line - 1))!.AsObject())
            {
                foreach (var value in values.Where(value => (field, value) != ("db", "null")))
                {
                    var result = await CheckAsync(Changed(line, field, value));

                    Assert.True(result.Status == 1, $"line {line}, {field} = {value}: {result}");
                }
            }
        }
    }

    [Theory]
    [InlineData(JobsLine, "count", "3", "data")]
    [InlineData(JobsLine, "kind", "\"keys\"", "data")]
    [InlineData(JobsLine, "kind", "\"workers\"", "kind")]
    [InlineData(JobsLine, "data", "\"AQECAAAAAA==\"", "data")]
    [InlineData(JobsLine, "due", "[1,2,3]", "due")]
    [InlineData(JobsLine, "offset", "137170518015", "offset")]
    [InlineData(JobsLine, "active_routes", """[{"db":"shop","id":"hook"}]""", "active_routes")]
    [InlineData(RoutesLine, "due", "[1]", "due")]
    public async Task A_page_whose_fields_do_not_fit_is_refused(int line, string field, string value, string blamed)
    {
        var result = await CheckAsync(Changed(line, field, value));

        AssertRefused(result, $"line {line}", $"'{blamed}'");
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{\"kind\":")]
    [InlineData("{\"\\ud800\":1}")]
    [InlineData("{\"kind\":\"jobs\",\"kind\":\"keys\"}")]
    public async Task A_malformed_line_is_named(string text)
    {
        var lines = File.ReadLines(Sample).Select((line, i) => i + 1 == JobsLine ? text : line);

        AssertRefused(await CheckAsync(Encoding.UTF8.GetBytes(string.Join("\r\n", lines))), $"line {JobsLine}");
    }

    [Fact]
    public async Task A_file_that_is_empty_cut_doubled_or_compressed_is_refused_with_its_cause()
    {
        var whole = await File.ReadAllBytesAsync(Sample, TestContext.Current.CancellationToken);
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            await gzip.WriteAsync(whole, TestContext.Current.CancellationToken);
        }

        AssertRefused(await CheckAsync([]), "is empty");
        AssertRefused(await CheckAsync(whole[..whole.AsSpan().LastIndexOf("{\"ended"u8)]), "last line is missing");
        AssertRefused(await CheckAsync([.. whole, .. whole]), $"line {LastLine + 1}", "follows the last line");
        AssertRefused(await CheckAsync(packed.ToArray()), "gunzip");
        AssertRefused(await CheckAsync(new byte[17 << 20]), "line 1", "is longer than");
    }

    [Fact]
    public async Task The_backup_of_one_database_is_refused_for_another_one()
    {
        AssertRefused(await CheckAsync(Changed(1, "db", "\"shop\""), "--db other"), "only the database 'shop'");
    }

    [Fact]
    public async Task Too_many_silent_routes_are_refused_before_anything_is_written()
    {
        var lines = File.ReadLines(Sample).ToList();
        var paused = JsonNode.Parse(lines[RoutesLine - 1])!;
        paused["active_routes"] = new JsonArray();
        lines[RoutesLine - 1] = paused.ToJsonString();
        lines.InsertRange(RoutesLine, Enumerable.Repeat(lines[RoutesLine - 1], 1_000));
        var end = JsonNode.Parse(lines[^1])!;
        end["routes"] = 1_001 * (int)end["routes"]!;
        lines[^1] = end.ToJsonString();
        var content = WithChecksum([.. lines]);

        Assert.Equal(0, (await CheckAsync(content, "--stayed-stopped")).Status);
        AssertRefused(await CheckAsync(content, "--stayed-paused"), "at most 1,000 routes");
    }

    private static void AssertRefused(TmResult result, params string[] parts)
    {
        Assert.Equal((1, ""), (result.Status, result.Output));
        Assert.All(parts, part => Assert.Contains(part, result.Errors, StringComparison.Ordinal));
    }

    /// <summary>Sets a field to some JSON, or removes it. The checksum is right unless it is the changed field.
    /// </summary>
    private static byte[] Changed(int number, string field, string? json)
    {
        const string Placeholder = "placeholder";
        var lines = File.ReadAllLines(Sample);
        var line = JsonNode.Parse(lines[number - 1])!.AsObject();
        line[field] = Placeholder;
        _ = json is null && line.Remove(field);
        lines[number - 1] = line.ToJsonString().Replace($"\"{Placeholder}\"", json, StringComparison.Ordinal);
        return WithChecksum(lines);
    }

    private static byte[] WithChecksum(string[] lines)
    {
        var covered = Encoding.UTF8.GetBytes(string.Concat(lines[..^1].Select(text => text + "\n")));
        var stale = (string)JsonNode.Parse(File.ReadLines(Sample).Last())!["sha256"]!;
        var last = lines[^1].Replace(
            stale, Convert.ToHexStringLower(SHA256.HashData(covered)), StringComparison.Ordinal);
        return [.. covered, .. Encoding.UTF8.GetBytes(last + "\n")];
    }

    private async Task<TmResult> CheckAsync(byte[] content, string options = "")
    {
        await File.WriteAllBytesAsync(FilePath, content, TestContext.Current.CancellationToken);
        return await _tm.RunAsync($"backup restore ~/backup --dry-run --output json {options}");
    }
}
