using TimeMachine.Local;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>Which directories are unsafe. <see cref="UnsafeDiskTests"/> has real mounts.</summary>
public sealed class DiskRiskTests
{
    private static readonly string[] Mounts =
    [
        "30 20 0:27 / /dev/shm rw - tmpfs shm rw",
        "20 2 0:20 / / rw,relatime master:1 - overlay overlay rw,lowerdir=/a",
        "21 20 8:1 /var/lib/docker/volumes/jobs/_data /data rw - ext4 /dev/sda1 rw",
        @"22 21 0:40 / /data/a\040share rw shared:7 master:2 - cifs //files/share rw",
        "23 20 8:1 /var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/jobs /scratch rw - ext4 /dev/sda1 rw",
        "24 20 0:41 / /mnt/hidden rw - nfs4 files:/hidden rw",
        "25 20 8:2 / /mnt rw - xfs /dev/sda2 rw",
        "27 26 0:43 / /home rw - nfs files:/home rw",
        "26 20 0:42 / /home rw - autofs systemd-1 rw",
        "28 20 0:44 / /bucket rw - fuse.gcsfuse jobs rw",
        "29 20 8:3 / /ntfs rw - fuseblk /dev/sda3 rw",
        "31 20 0:45 / /host rw - virtiofs host rw",
        "a line of another format",
    ];

    [Theory]
    [InlineData("/app/data/jobs", "in a container's temporary layer (overlay)")]
    [InlineData("/database", "in a container's temporary layer (overlay)")]
    [InlineData("/dev/shm/jobs", "in memory (tmpfs)")]
    [InlineData("/data/a share/jobs", "on a network share (cifs)")]
    [InlineData("/scratch", "in an emptyDir volume of Kubernetes")]
    [InlineData("/home/shop/jobs", "on a network share (nfs)")]
    [InlineData("/bucket/jobs", "on a FUSE file system (fuse.gcsfuse)")]
    [InlineData("/host/jobs", "in a folder that a virtual machine shares with its host (virtiofs)")]
    [InlineData("/data", null)]
    [InlineData("/data/jobs", null)]
    [InlineData("/mnt/hidden/jobs", null)]
    [InlineData("/ntfs/jobs", null)]
    public void On_Linux_the_mount_that_holds_the_directory_decides(string path, string? place) =>
        Assert.Equal(place, DiskRisk.OfMount(Mount.Find(path, Mounts)!)?.Place);

    [Theory]
    [InlineData(@"\\files\share\jobs", "on a network share (a UNC path)")]
    [InlineData(@"\\?\UNC\files\share\jobs", "on a network share (a UNC path)")]
    [InlineData(@"N:\jobs", "on a network share (a mapped drive)")]
    [InlineData(@"\\?\N:\jobs", "on a network share (a mapped drive)")]
    [InlineData(@"C:\jobs", null)]
    [InlineData(@"\\?\C:\jobs", null)]
    [InlineData(@"\\?\Volume{1}\jobs", null)]
    public void On_Windows_the_path_and_its_drive_decide(string path, string? place)
    {
        var risk = DiskRisk.OfWindowsPath(path, static drive => drive == "N:" ? DriveType.Network : DriveType.Fixed);

        Assert.Equal(place, risk?.Place);
    }

    [Fact]
    public void App_Service_has_no_safe_directory()
    {
        Assert.Contains("App Service", DiskRisk.OfHost(static name => name == "WEBSITE_INSTANCE_ID" ? "1" : "")?.Place);
        Assert.Null(DiskRisk.OfHost(static _ => null));
    }
}
