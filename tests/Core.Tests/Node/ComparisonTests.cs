using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Only a majority of the voters decides against a replica.</summary>
public sealed class ComparisonTests
{
    /// <param name="hashes">One letter for each voter, of which the first compares; '-' for no response.</param>
    /// <param name="expected">The result.</param>
    [Theory]
    [InlineData("a", "Confirmed")]
    [InlineData("a-", "Unknown")]
    [InlineData("ab", "Disputed")]
    [InlineData("aa-", "Confirmed")]
    [InlineData("aab", "Confirmed")]
    [InlineData("abb", "Outvoted")]
    [InlineData("ab-", "Disputed")]
    [InlineData("abc", "Disputed")]
    [InlineData("aabb", "Disputed")]
    [InlineData("abb--", "Disputed")]
    [InlineData("aabbb", "Outvoted")]
    public void A_replica_is_outvoted_only_by_a_majority_with_one_hash(string hashes, string expected)
    {
        var comparison = new Comparison(MarksOf(1, hashes[0]), VotersOf(hashes.Length));

        foreach (var (index, hash) in hashes.Index().Where(static voter => voter.Item != '-'))
        {
            comparison.Add(MarksOf(index + 1, hash));
        }

        Assert.Equal(expected, comparison.Result.ToString());
    }

    [Fact]
    public void Duplicates_and_replicas_that_do_not_vote_make_no_majority()
    {
        var comparison = new Comparison(MarksOf(1, 'a'), VotersOf(3));

        comparison.Add(MarksOf(2, 'b'));
        comparison.Add(MarksOf(2, 'b'));
        comparison.Add(MarksOf(9, 'b'));

        Assert.Equal(ComparisonResult.Disputed, comparison.Result);
    }

    [Theory]
    [InlineData(8, 2)]
    [InlineData(7, 3)]
    public void Hashes_of_another_entry_say_nothing(int index, int term)
    {
        var comparison = new Comparison(MarksOf(1, 'a'), VotersOf(3));

        comparison.Add(MarksOf(2, 'b', index, term));
        comparison.Add(MarksOf(3, 'b', index, term));

        Assert.Equal(ComparisonResult.Unknown, comparison.Result);
    }

    [Fact]
    public void A_response_has_its_golden_bytes()
    {
        const string Golden = "0200000000000000" + "01" + "0700000000000000" + "0200000000000000"
            + "61000000000000000000000000000000";
        var bytes = Convert.FromHexString(Golden);

        Assert.Equal(bytes, MarksOf(2, 'a').Encode());
        Assert.Equal(bytes, ContentMarks.Decode(bytes)!.Encode());
        Assert.Null(ContentMarks.Decode(bytes.AsSpan(..^1)));
    }

    private static ContentMarks MarksOf(int replica, char hash, int index = 7, int term = 2) =>
        new(new ReplicaId((ulong)replica), [new ContentMark(new LogIndex(index), new Term(term), hash)]);

    private static Configuration VotersOf(int count) => new(
    [
        .. Enumerable.Range(1, count)
            .Select(static number => new Member(new ReplicaId((ulong)number), new NodeId(number), MemberKind.Voter)),
    ]);
}
