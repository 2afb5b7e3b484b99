namespace TimeMachine.Grains.Interfaces;

/// <summary>Restores only what a recovery or a repair has lost; see <see cref="JobsExtensions.Fills"/>.</summary>
[Alias("timemachine.fill")]
public interface IFillGrain : IGrainWithIntegerKey
{
    /// <summary>Writes the missing records of a page that may have been lost since the backup began. Unfinished jobs
    /// come back in doubt, and schedules and routes paused. Send the databases and routes first, then the jobs and
    /// schedules, and then <see cref="FillSpec.IsComplete"/>. A repeat is safe.</summary>
    [ResponseTimeout("00:02:00")]
    [Alias("fill")]
    public Task<FillReply> FillAsync(FillSpec page);
}
