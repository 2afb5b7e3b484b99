using TimeMachine.Core.Catalog;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A change of a key is answered when it is in force on every node.</summary>
public sealed class ApiKeyFlowTests
{
    private readonly NodeWorld _world = new();
    private ulong _requests = 100;

    public ApiKeyFlowTests() =>
        _world.RunUntil(() => _world.Nodes.TrueForAll(node => node.Core.Engine.Level == FeatureLevel.Newest));

    [Fact]
    public void A_created_key_is_on_every_node_and_a_deleted_one_on_none()
    {
        Assert.True(_world.Answer(Create()).IsOk);
        Assert.All(_world.Nodes, node => Assert.NotNull(node.Core.Routes.Keys.Find("a")));

        Assert.True(_world.Answer(Delete()).IsOk);
        Assert.All(_world.Nodes, node => Assert.Null(node.Core.Routes.Keys.Find("a")));
    }

    [Fact]
    public void A_delete_waits_for_a_node_that_hears_nothing_until_that_node_trusts_its_copy_no_more()
    {
        _world.Answer(Create());
        var lost = _world.Nodes.Find(node => node != _world.Leader)!;
        _world.IsLost = message => message.To == lost.Id || message.From == lost.Id;

        _world.Answer(Delete());

        Assert.NotNull(lost.Core.Routes.Keys.Find("a"));
        lost.Core.Gate.IsConfirmed(_world.Now);
        Assert.True(_world.Now - lost.Core.Gate.ConfirmedBy >= ApiKeyLimits.TrustedMs);
    }

    [Theory]
    [InlineData(6, 1_000)]
    [InlineData(7, 1_001)]
    public void More_than_a_thousand_keys_need_a_level_that_all_nodes_read(ushort level, int expectedCount)
    {
        var world = new NodeWorld(engine: new() { LevelMax = new FeatureLevel(level) }, segmentBytes: 1 << 20);
        world.RunUntil(() => world.Nodes.TrueForAll(node => node.Core.Engine.Level.Value == level));

        foreach (var numbers in Enumerable.Range(0, 1_001).Chunk(100))
        {
            var tokens = Array.ConvertAll(numbers, number => world.Ask(world.Leader!, new CreateKey
            {
                RequestId = new RequestId(++_requests),
                ApiKey = new ApiKey
                {
                    Id = $"{number}",
                    Name = $"{number}",
                    Sha256 = System.Security.Cryptography.SHA256.HashData(BitConverter.GetBytes(number)),
                },
            }));
            Array.ForEach(tokens, token => world.Answer(token));
        }

        Assert.All(world.Nodes, node => Assert.Equal(expectedCount, node.Core.Routes.Keys.ByName.Count));
    }

    private ulong Create() => _world.Ask(_world.Leader!, new CreateKey
    {
        RequestId = new RequestId(++_requests),
        ApiKey = new ApiKey { Id = "a", Name = "a", Sha256 = new byte[ApiKeyLimits.HashBytes] },
    });

    private ulong Delete() => _world.Ask(_world.Leader!, new DeleteKey
    {
        RequestId = new RequestId(++_requests),
        KeyId = "a",
    });
}
