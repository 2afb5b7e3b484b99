namespace TimeMachine.Grains.Interfaces;

/// <summary>A node offers this service, so that code in its process avoids a grain call for each pull and settle.
/// </summary>
public interface IWorkerCalls
{
    /// <summary>Returns an object that behaves like the grain of a database.</summary>
    public IWorkersGrain Of(string database);
}
