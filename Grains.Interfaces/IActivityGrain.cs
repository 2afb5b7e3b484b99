namespace TimeMachine.Grains.Interfaces;

/// <summary>The recent past of one database, from the nodes' memory; see <see cref="JobsExtensions.Activity"/>.
/// </summary>
[Alias("timemachine.activity")]
public interface IActivityGrain : IGrainWithStringKey
{
    /// <summary>Reads the attempts of the last hour, by minute and by route.</summary>
    [ResponseTimeout("00:00:15")]
    [Alias("get")]
    public Task<ActivityReply> GetAsync();
}
