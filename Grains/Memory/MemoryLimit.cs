namespace TimeMachine.Grains.Memory;

/// <summary>The memory that a node's process may use.</summary>
/// <param name="Mib">The limit.</param>
/// <param name="Source">Where it comes from, for messages.</param>
/// <param name="IsBinding">False if no limit was set, so that the node has chosen one only to size its parts.</param>
public readonly record struct MemoryLimit(long Mib, string Source, bool IsBinding)
{
    private const string HeapSetting = "GCHeapHardLimit";
    private const int UsualMib = 2_048;

    /// <summary>The heap's limit before <see cref="LimitHeap"/>; 0 for none.</summary>
    private static readonly long FirstHeapBytes = (long)GC.GetConfigurationVariables()[HeapSetting];

    /// <summary>Finds the limit of this process. <paramref name="settingMib"/> is 0 if it is not set.</summary>
    public static MemoryLimit OfProcess(int settingMib)
    {
        // If the heap has a limit, .NET reveals the container's only by this threshold, which is rounded down.
        var percent = (long)GC.GetConfigurationVariables()["GCHighMemPercent"];
        var machineBytes = (GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes + 1) * 100 / percent;
        return Of(settingMib, FirstHeapBytes, machineBytes);
    }

    /// <summary>Chooses the lowest limit.</summary>
    /// <param name="settingMib">The node's setting, or 0.</param>
    /// <param name="heapBytes">The heap's limit, or 0. In a container, .NET sets it to three quarters.</param>
    /// <param name="machineBytes">The memory of the container, or else of the machine.</param>
    public static MemoryLimit Of(int settingMib, long heapBytes, long machineBytes)
    {
        var limit = new MemoryLimit(machineBytes >> 20, "the memory of the container or machine", IsBinding: true);
        if (heapBytes > 0 && (heapBytes + 2) * 4 / 3 >> 20 is var ofHeapMib && ofHeapMib < limit.Mib)
        {
            limit = new MemoryLimit(ofHeapMib, $"four thirds of {HeapSetting}", IsBinding: true);
        }

        if (settingMib > 0 && settingMib <= limit.Mib)
        {
            return new MemoryLimit(settingMib, "TimeMachine:Node:MemoryLimitMib", IsBinding: true);
        }

        return heapBytes > 0 || settingMib > 0 || limit.Mib <= UsualMib
            ? limit
            : new MemoryLimit(Math.Max(UsualMib, limit.Mib / 4), "the default for this machine", IsBinding: false);
    }

    /// <summary>Lowers the limit of the heap. The collector would otherwise let garbage fill the memory that the
    /// runtime and the cache need. Only a process that runs nothing but a node may call this.</summary>
    public static void LimitHeap(long bytes)
    {
        if (FirstHeapBytes == 0 || bytes < FirstHeapBytes)
        {
            AppContext.SetData(HeapSetting, (ulong)bytes);
            GC.RefreshMemoryLimit();
        }
    }
}
