namespace TimeMachine.Grains.Interfaces;

public partial interface IRoutesGrain
{
    /// <summary>Reads all routes of the database, ordered by id.</summary>
    [Obsolete("Use ListAsync(PageQuery) or ListAllAsync().")]
    [ResponseTimeout("00:00:10")]
    [Alias("list")]
    public Task<RoutePage> ListAsync() => this.ListAllAsync();
}
