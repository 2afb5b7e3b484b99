using System.Diagnostics.CodeAnalysis;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains;

/// <summary>The names of options that earlier releases had, for hosts that set them in code.</summary>
[SuppressMessage("Naming", "CA1708", Justification = "The analyzer takes two extension blocks for equal names.")]
public static class DeprecatedOptions
{
    /// <summary>Extends the settings of checkpoints.</summary>
    extension(CheckpointSettings settings)
    {
        /// <summary>The deprecated name of <see cref="CheckpointSettings.MemoryMib"/>.</summary>
        [Obsolete("Use MemoryMib.")]
        public int FreshMib { get => settings.MemoryMib; set => settings.MemoryMib = value; }
    }

    /// <summary>Extends the settings of job stores.</summary>
    extension(JobStoreOptions options)
    {
        /// <summary>The deprecated name of <see cref="JobStoreOptions.SnapshotMib"/>.</summary>
        [Obsolete("Use SnapshotMib.")]
        public int InstallMib { get => options.SnapshotMib; set => options.SnapshotMib = value; }

        /// <summary>The deprecated name of <see cref="JobStoreOptions.FilterBitsPerKey"/>.</summary>
        [Obsolete("Use FilterBitsPerKey.")]
        public int FilterBitsPerId { get => options.FilterBitsPerKey; set => options.FilterBitsPerKey = value; }

        /// <summary>Has no effect, and is always 0: segments have no parts.</summary>
        [Obsolete("This option has no effect.")]
        public int PartRowsMin { get => 0; set => _ = value; }

        /// <summary>Has no effect, and is always 0: segments have no parts.</summary>
        [Obsolete("This option has no effect.")]
        public int PartRowsMax { get => 0; set => _ = value; }
    }
}
