namespace TimeMachine.Clients.Tests.Registration;

internal static class TimeoutExtensions
{
    public static JobOutcome HandleTimeout(this string reason, PaymentTimeout job) =>
        JobOutcome.Never.Because($"{reason} {job.Order}");
}
