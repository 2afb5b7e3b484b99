using System.Reflection;

namespace TimeMachine.Silo.Membership;

/// <summary>Gives Orleans a slower detector for stalls of the thread pool. The default detector ticks ten times a
/// second, which is a large part of an idle node's work.</summary>
/// <remarks>Orleans has no option for the period. A test fails if a new version lacks the members.</remarks>
internal static class StallDetection
{
    /// <summary>Orleans ignores a failed probe if the pool has stalled for a quarter of its 2 s. A stall that causes
    /// the failure lasts nearly that long, and is measured at most one period too short. A failed probe also waits
    /// for the next tick, so a multiple of the period is just over 2 s, and probes follow each other as before.
    /// </summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(420);

    private static readonly Type Monitor = Type.GetType(
        "Orleans.Runtime.MembershipService.LocalSiloHealthMonitor, Orleans.Runtime", throwOnError: true)!;

    public static void AddTo(IServiceCollection services) => services.AddSingleton(Monitor, static provider =>
    {
        var monitor = ActivatorUtilities.CreateInstance(provider, Monitor);
        ReplaceDetector(monitor);
        return monitor;
    });

    private static void ReplaceDetector(object monitor)
    {
        var field = FieldOf(monitor, "_stallDetector");
        using var usual = (IDisposable)field.GetValue(monitor)!;
        var logger = Read(usual, "_logger");
        var time = Read(usual, "_timeProvider");
        var retention = Read(usual, "_retentionPeriod");
        field.SetValue(monitor, Activator.CreateInstance(field.FieldType, logger, time, Period, retention));
    }

    private static object? Read(object owner, string name) => FieldOf(owner, name).GetValue(owner);

    private static FieldInfo FieldOf(object owner, string name) =>
        owner.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)
        ?? throw new MissingFieldException(owner.GetType().Name, name);
}
