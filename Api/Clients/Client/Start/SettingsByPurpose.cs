using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Keeps a host that is not the application away from the application's jobs.</summary>
internal sealed class SettingsByPurpose(HostPurpose purpose) : IPostConfigureOptions<TimeMachineOptions>
{
    public void PostConfigure(string? name, TimeMachineOptions options)
    {
        if (purpose.Inspector is not null)
        {
            options.RunsJobs = false;
        }
    }
}
