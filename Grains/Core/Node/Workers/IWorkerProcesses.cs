namespace TimeMachine.Core.Node;

/// <summary>Reports the state of the workers' processes that share a machine with this node.</summary>
public interface IWorkerProcesses
{
    /// <summary>Returns the latest reading for a process, without waiting for a disk.</summary>
    /// <returns>Null if there is no proof that the process exists, or that it has ended.</returns>
    public ProcessReading? Read(ulong process);
}

/// <summary>The state of a worker's process.</summary>
/// <param name="HasEnded">Whether it is certain that the process can run no job any more.</param>
/// <param name="RunMs">A clock that advances only while the process runs, in steps of a second.</param>
public readonly record struct ProcessReading(bool HasEnded, long RunMs);
