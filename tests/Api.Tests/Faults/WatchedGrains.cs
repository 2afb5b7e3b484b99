using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Faults;

/// <summary>Passes calls on to other grains, records them, and lets them fail on request.</summary>
internal sealed class WatchedGrains
{
    private readonly ConcurrentQueue<(string Method, object?[] Arguments)> _calls = new();
    private int _safeCallCount;

    /// <param name="grainOf">Returns the grain for a call of the factory.</param>
    public WatchedGrains(Func<MethodInfo, object?[], object> grainOf) => Factory = (IGrainFactory)Proxy.Of(
        typeof(IGrainFactory), (method, arguments) => Watch(method.ReturnType, grainOf(method, arguments)));

    public IGrainFactory Factory { get; }

    /// <summary>The exception that grains throw; null for none.</summary>
    public Exception? Fault { get; set; }

    /// <summary>Limits <see cref="Fault"/> to the methods of this name; null for all.</summary>
    public string? FaultyMethod { get; set; }

    /// <summary>The refusal for all calls about one job; null for none.</summary>
    public ErrorReply? Refusal { get; set; }

    /// <summary>Runs between a pull and its caller, and may change the reply; null for none.</summary>
    public Func<PullReply, PullReply>? OnPulled { get; set; }

    /// <summary>Sees each reply with the hashes of keys; null for none.</summary>
    public Action<StoredKeys>? OnKeys { get; set; }

    /// <summary>Runs before each call about one schedule, and gets the method's name; null for none.</summary>
    public Func<string, Task>? BeforeSchedule { get; set; }

    /// <summary>Sets <see cref="Fault"/> for the calls that come after some more.</summary>
    public void FailAfter(int callCount, Exception fault)
    {
        _safeCallCount = _calls.Count + callCount;
        Fault = fault;
    }

    public int CountOf(string method) => _calls.Count(call => call.Method == method);

    /// <summary>Returns all arguments of a type that grains have received, in order.</summary>
    public List<T> Received<T>() => [.. _calls.SelectMany(call => call.Arguments).OfType<T>()];

    private object Watch(Type type, object grain) => Proxy.Of(type, (method, arguments) =>
    {
        _calls.Enqueue((method.Name, arguments));
        if (Fault is { } fault && (FaultyMethod ?? method.Name) == method.Name && _calls.Count > _safeCallCount)
        {
            throw fault;
        }

        if (OnPulled is { } change && method.ReturnType == typeof(Task<PullReply>))
        {
            return PullAsync();

            async Task<PullReply> PullAsync() => change(await (Task<PullReply>)method.Invoke(grain, arguments)!);
        }

        if (BeforeSchedule is { } before && method.ReturnType == typeof(Task<ScheduleReply>))
        {
            return CallAsync();

            async Task<ScheduleReply> CallAsync()
            {
                await before(method.Name);
                return await (Task<ScheduleReply>)method.Invoke(grain, arguments)!;
            }
        }

        if (OnKeys is { } see && method.ReturnType == typeof(Task<StoredKeys>))
        {
            return ReadAsync();

            async Task<StoredKeys> ReadAsync()
            {
                var reply = await (Task<StoredKeys>)method.Invoke(grain, arguments)!;
                see(reply);
                return reply;
            }
        }

        return Refusal is { } refusal && method.ReturnType == typeof(Task<JobReply>)
            ? Task.FromResult(new JobReply { Error = refusal })
            : method.Invoke(grain, BindingFlags.DoNotWrapExceptions, null, arguments, null);
    });

    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it at run time.")]
    internal class Proxy : DispatchProxy
    {
        private Func<MethodInfo, object?[], object?> _invoke = null!;

        public static object Of(Type type, Func<MethodInfo, object?[], object?> invoke)
        {
            var proxy = (Proxy)Create(type, typeof(Proxy));
            proxy._invoke = invoke;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _invoke(targetMethod!, args!);
    }
}
