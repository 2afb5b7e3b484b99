using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>The contract knows nothing of the core: its words and numbers are the core's all the same.</summary>
public sealed class ContractTests
{
    [Fact]
    public void Every_code_of_the_core_is_in_the_contract_under_its_name()
    {
        var codes = typeof(ErrorCodes).GetFields(BindingFlags.Public | BindingFlags.Static)
            .ToDictionary(field => field.Name, field => (string)field.GetValue(null)!);

        var expected = Enum.GetValues<ErrorCode>().Where(code => code != ErrorCode.None).ToDictionary(
            code => code.ToString(),
            code => string.Create(CultureInfo.InvariantCulture, $"E{(int)code:000}"));

        Assert.Equal(expected, codes);
    }

    [Fact]
    public void States_modes_and_results_have_the_numbers_of_the_core()
    {
        var words = new Dictionary<string, string> { ["Claimed"] = "Running", ["Delivered"] = "Succeeded" };

        Assert.Equal(
            NumbersOf<JobState>().Select(pair => (words.GetValueOrDefault(pair.Key, pair.Key), pair.Value)),
            NumbersOf<JobStatus>().Where(pair => pair.Value != 0).Select(pair => (pair.Key, pair.Value)));
        Assert.Equal(NumbersOf<DeliveryMode>(), NumbersOf<TimeMachine.Grains.Interfaces.Delivery>());
        Assert.Equal(NumbersOf<CancelResult>(), NumbersOf<DeleteOutcome>());
    }

    /// <summary>What is in the file is on the way between processes of two versions: lines may be added, never changed.
    /// </summary>
    [Fact]
    public void What_goes_between_client_and_node_is_pinned()
    {
        var services = new ServiceCollection().AddSerializer().BuildServiceProvider();

        var text = ContractText.Write(services.GetRequiredService<Serializer>());

        var pinned = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Cluster", "contract.txt"));
        Assert.True(pinned == text, text);
        Assert.DoesNotContain("UNPINNED", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lane_arrives_with_the_limits_that_its_caller_has_named()
    {
        var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        LaneSpec[] lanes = [new(), new() { Concurrency = 1 }, new() { GapMs = 0 }, new() { NamesLimits = true }];

        var arrived = lanes.Select(lane => serializer.Deserialize<LaneSpec>(serializer.SerializeToArray(lane)));

        Assert.Equal([false, true, true, false], arrived.Select(Grains.Front.KeptLimits.NeedsRead));
        Assert.Equal(lanes[0], lanes[1]);
    }

    [Fact]
    public void A_client_waits_for_the_test_of_a_route_as_long_as_the_settings_let_it_take()
    {
        var connecting = typeof(WebhookOptions).GetProperty(nameof(WebhookOptions.ConnectTimeoutMs))!
            .GetCustomAttribute<RangeAttribute>()!;
        var waiting = typeof(IRoutesGrain).GetMethod(nameof(IRoutesGrain.TestAsync))!
            .GetCustomAttribute<ResponseTimeoutAttribute>()!;

        var longestMs = (int)connecting.Maximum + Limits.TimeoutMsMax;

        Assert.True(waiting.Timeout > TimeSpan.FromMilliseconds(longestMs), $"{waiting.Timeout} is too short");
    }

    private static IEnumerable<KeyValuePair<string, int>> NumbersOf<T>()
        where T : struct, Enum => Enum.GetValues<T>().Select(value => KeyValuePair.Create(
            value.ToString(), Convert.ToInt32(value, CultureInfo.InvariantCulture)));
}
