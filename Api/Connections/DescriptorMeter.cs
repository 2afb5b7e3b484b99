using System.Diagnostics.Metrics;

namespace TimeMachine.Api.Connections;

/// <summary>Measures the open file descriptors of the process, and their limit.</summary>
internal sealed class DescriptorMeter
{
    public DescriptorMeter(IMeterFactory meters)
    {
        var meter = meters.Create(ApiMeter.Name);
        meter.CreateObservableGauge(
            "descriptors_open", ProcessDescriptors.CountOpen, description: "File descriptors in use.");
        meter.CreateObservableGauge(
            "descriptors_max", () => ProcessDescriptors.Max, description: "File descriptors that may be in use.");
    }
}
