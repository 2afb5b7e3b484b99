using TimeMachine.Releases;
using TimeMachine.Silo.Tests;

namespace TimeMachine.Core.Tests.Releases;

/// <summary>An entry has the effect that it had in the release that wrote it. Otherwise a replica that replays it
/// would differ from one whose checkpoint includes it. See tests/Releases/record_logs.py.</summary>
public sealed class RecordedLogTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Releases");

    public static TheoryData<string> Files =>
        [.. Directory.GetFiles(Folder, "*-logs.gz").Select(static path => Path.GetFileName(path)).Order()];

    [Theory]
    [MemberData(nameof(Files))]
    public void The_entries_of_a_vnode_have_the_results_that_their_release_computed(string file) =>
        AssertSameResults(file, isSystem: false);

    [Theory]
    [MemberData(nameof(Files))]
    public void The_entries_of_the_system_group_have_the_results_that_their_release_computed(string file) =>
        AssertSameResults(file, isSystem: true);

    private static void AssertSameResults(string file, bool isSystem)
    {
        var logs = RecordedLog.ReadAll(Path.Combine(Folder, file)).FindAll(log => log.IsSystem == isSystem);
        Assert.NotEmpty(logs);

        foreach (var log in logs)
        {
            foreach (var (position, replayed) in log.Replay().Index())
            {
                var recorded = log.Entries[position];
                if (replayed.Result != recorded.Result)
                {
                    Assert.Fail(
                        $"Entry {position + 1} of seed {log.Seed} had {recorded.Result}, and has {replayed.Result}. "
                        + $"Its payload is {Convert.ToHexString(recorded.Payload)}.");
                }
            }
        }
    }
}
