using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace TimeMachine.Local;

/// <summary>Hides a local node's directory from other users. Only the application does this: under another account,
/// <c>tm</c> would lock the application out.</summary>
internal static class DirectoryRights
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Only the owner of a directory may change its mode, and a volume may belong to root. The files in it
    /// are private in any case.</summary>
    /// <param name="directory">It must exist.</param>
    /// <param name="isNew">Whether no node has used it.</param>
    /// <returns>False if the directory stays as it is.</returns>
    public static bool TryRestrict(DirectoryInfo directory, bool isNew)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                SetAccessList(directory, isNew);
            }
            else if ((directory.UnixFileMode & ~OwnerOnly) != 0)
            {
                directory.UnixFileMode &= OwnerOnly;
            }

            return true;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>A new directory loses its inherited entries. No other entry is ever removed, because an administrator
    /// has added it, or another account has run the application.</summary>
    [SupportedOSPlatform("windows")]
    private static void SetAccessList(DirectoryInfo directory, bool isNew)
    {
        var security = directory.GetAccessControl(AccessControlSections.Access);
        var before = security.GetSecurityDescriptorSddlForm(AccessControlSections.Access);
        if (isNew)
        {
            security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        }

        using var user = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] accounts =
        [
            user.User!,
            new(WellKnownSidType.LocalSystemSid, domainSid: null),
            new(WellKnownSidType.BuiltinAdministratorsSid, domainSid: null),
        ];
        foreach (var account in accounts)
        {
            security.AddAccessRule(new FileSystemAccessRule(
                account,
                FileSystemRights.FullControl,
                InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit,
                PropagationFlags.None,
                AccessControlType.Allow));
        }

        if (security.GetSecurityDescriptorSddlForm(AccessControlSections.Access) != before)
        {
            directory.SetAccessControl(security);
        }
    }
}
