using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace TimeMachine.Cli.Shell;

/// <summary>Connects to nodes whose certificate comes from an authority that the machine does not trust.</summary>
internal static class PrivateAuthority
{
    public const string Variable = "TIME_MACHINE_AUTHORITY_FILE";

    /// <summary>Returns a policy that trusts only the authorities in a PEM file.</summary>
    /// <exception cref="FormatException">The file is missing, or has no certificate.</exception>
    public static X509ChainPolicy PolicyOf(string path)
    {
        var problem = $"{Variable} must name a file with certificates in PEM, but is '{path}'.";
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(path);
        }
        catch (Exception error) when (error is IOException or CryptographicException)
        {
            throw new FormatException(problem, error);
        }

        return policy.CustomTrustStore.Count > 0 ? policy : throw new FormatException(problem);
    }
}
