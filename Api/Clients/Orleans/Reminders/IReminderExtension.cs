namespace TimeMachine.Orleans;

/// <summary>Passes a tick to a grain. A call of <see cref="IRemindable"/> itself would fail after the response timeout,
/// and a slow tick would then be repeated although it succeeds.</summary>
[Alias("timemachine.reminder-extension")]
internal interface IReminderExtension : IGrainExtension
{
    [Alias("receive"), ResponseTimeout("1.00:00:00")]
    public Task ReceiveReminderAsync(string name, TickStatus status, CancellationToken cancellationToken);
}
