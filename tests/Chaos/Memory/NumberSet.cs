using System.Collections;

namespace TimeMachine.Chaos.Memory;

/// <summary>A set of job numbers, with one bit for each. Any thread may use it.</summary>
internal sealed class NumberSet
{
    private readonly BitArray _bits = new(0);
    private readonly Lock _gate = new();

    public int Count { get; private set; }

    public IEnumerable<int> Numbers => Enumerable.Range(0, _bits.Length).Where(Contains);

    public void Add(int number)
    {
        lock (_gate)
        {
            if (number >= _bits.Length)
            {
                _bits.Length = 2 * (number + 1);
            }

            Count += _bits[number] ? 0 : 1;
            _bits[number] = true;
        }
    }

    public bool Contains(int number)
    {
        lock (_gate)
        {
            return number < _bits.Length && _bits[number];
        }
    }
}
