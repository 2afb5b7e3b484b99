namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>Multiplies counts by a fraction. It carries each remainder over, so their sum is right too.</summary>
internal sealed class CountScale(long numerator, long denominator)
{
    private Int128 _remainder;

    public long Next(long count)
    {
        var product = ((Int128)count * numerator) + _remainder;
        _remainder = product % denominator;
        return (long)(product / denominator);
    }
}
