using System.Text;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>A whole request in one pooled buffer, so that it can be sent in a single write.</summary>
internal sealed class RequestBuffer : IDisposable
{
    private const int BytesPerCharacterMax = 3;
    private byte[] _bytes;
    private int _length;

    public RequestBuffer(int expectedBytes) => _bytes = SendBuffers.Rent(expectedBytes);

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    public void Add(ReadOnlySpan<byte> bytes)
    {
        Reserve(bytes.Length);
        bytes.CopyTo(_bytes.AsSpan(_length));
        _length += bytes.Length;
    }

    /// <summary>The name must end with colon and space; the value must not contain line breaks.</summary>
    public void AddHeader(ReadOnlySpan<byte> name, string value)
    {
        Add(name);
        Reserve(value.Length * BytesPerCharacterMax);
        _length += Encoding.UTF8.GetBytes(value, _bytes.AsSpan(_length));
        Add("\r\n"u8);
    }

    public void AddHeader(ReadOnlySpan<byte> name, long value)
    {
        const int DigitsMax = 20;
        Add(name);
        Reserve(DigitsMax);
        value.TryFormat(_bytes.AsSpan(_length), out var written, default, null);
        _length += written;
        Add("\r\n"u8);
    }

    public void Dispose() => SendBuffers.Return(_bytes);

    private void Reserve(int count)
    {
        if (_bytes.Length - _length < count)
        {
            var larger = SendBuffers.Rent(Math.Max(_bytes.Length * 2, _length + count));
            _bytes.AsSpan(0, _length).CopyTo(larger);
            SendBuffers.Return(_bytes);
            _bytes = larger;
        }
    }
}
