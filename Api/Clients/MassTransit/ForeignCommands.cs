using MassTransit.Scheduling;

namespace TimeMachine.MassTransit;

/// <summary>Refuses the commands that MassTransit sends to a scheduler such as Quartz. No consumer would get them.
/// </summary>
internal static class ForeignCommands
{
    /// <exception cref="NotSupportedException">The message is such a command.</exception>
    public static void Refuse(SendContext context)
    {
        if (context is SendContext<ScheduleRecurringMessage> or SendContext<CancelScheduledRecurringMessage>
            or SendContext<PauseScheduledRecurringMessage> or SendContext<ResumeScheduledRecurringMessage>)
        {
            throw new NotSupportedException(
                "Time Machine DB does not run MassTransit's recurring schedules. Add a job type that publishes the "
                + "message, and repeat it with its option Schedule or with IJobScheduler.RepeatAsync.");
        }

        if (context is SendContext<ScheduleMessage> or SendContext<CancelScheduledMessage>)
        {
            throw new NotSupportedException(
                "This scheduler sends commands to Quartz or Hangfire, but the bus uses Time Machine DB. Take "
                + "IMessageScheduler from the services, and remove the other scheduler's registration.");
        }
    }
}
