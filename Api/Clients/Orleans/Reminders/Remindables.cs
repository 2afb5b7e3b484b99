namespace TimeMachine.Orleans;

/// <summary>Calls <see cref="IRemindable"/> as the application's version of Orleans does.</summary>
internal static class Remindables
{
    /// <summary>The overload with a token, which the oldest supported version of Orleans lacks.</summary>
    private static readonly Receive? Cancellable = typeof(IRemindable)
        .GetMethod(nameof(IRemindable.ReceiveReminder), [typeof(string), typeof(TickStatus), typeof(CancellationToken)])
        ?.CreateDelegate<Receive>();

    private delegate Task Receive(IRemindable grain, string name, TickStatus status, CancellationToken token);

    public static Task TickAsync(IRemindable grain, string name, TickStatus status, CancellationToken token) =>
        Cancellable?.Invoke(grain, name, status, token) ?? grain.ReceiveReminder(name, status);
}
