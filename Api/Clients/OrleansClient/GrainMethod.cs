using System.Collections.Concurrent;
using System.Reflection;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.OrleansClient;

/// <summary>Describes a method of the contract as the REST request that has the same rules for repeats.</summary>
/// <param name="Request">The request. It is never sent, so its path names only the action.</param>
/// <param name="OptionsIndex">The position of the <see cref="RequestOptions"/>; -1 if the method has none.</param>
internal sealed record GrainMethod(RestRequest Request, int OptionsIndex)
{
    private static readonly string[] ReadPrefixes =
        ["Get", "List", "Find", "Count", "Read", "Check", "Describe", "Preview", "Forecast"];

    /// <summary>These changes take no key, because their repeat has no second effect.</summary>
    private static readonly string[] Idempotent =
    [
        nameof(IJobsGrain.SetLaneLimitsAsync), nameof(IJobsGrain.RemoveLaneLimitsAsync),
        nameof(ISchedulesGrain.BackfillAsync), nameof(IBulkGrain.StopAsync),
    ];

    private static readonly ConcurrentDictionary<MethodInfo, GrainMethod> Known = new();

    public static GrainMethod Of(MethodInfo method) => Known.GetOrAdd(method, Describe);

    private static GrainMethod Describe(MethodInfo method)
    {
        var name = method.Name;
        var index = Array.FindIndex(method.GetParameters(), static one => one.ParameterType == typeof(RequestOptions));
        RestRequest request = name switch
        {
            nameof(IJobsGrain.PutAsync) => new(HttpMethod.Put, "/"),
            nameof(IJobsGrain.DeleteAsync) => new(HttpMethod.Delete, "/"),
            nameof(IJobsGrain.MoveAsync) => new(HttpMethod.Post, "/move"),
            _ when ReadPrefixes.Any(read => name.StartsWith(read, StringComparison.Ordinal)) =>
                new(HttpMethod.Get, "/"),
            _ => new(HttpMethod.Post, "/"),
        };
        return new(request with { IsRepeatable = index >= 0 || Idempotent.Contains(name) }, index);
    }
}
