namespace TimeMachine.Core.Loop;

/// <summary>A disk whose log may have slots that are smaller than configured.</summary>
public interface IGrowingDisk
{
    /// <summary>Sets the size of the log's slots. Those that had the previous size are extended with zeros, which are
    /// durable when this returns. It may run beside writes, but not beside an allocation.</summary>
    /// <returns>False if there is no room. The size then stays.</returns>
    public bool TryResizeLog(int segmentBytes);
}
