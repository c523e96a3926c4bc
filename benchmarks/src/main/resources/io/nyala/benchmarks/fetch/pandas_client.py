"""Fetches a query into a DataFrame with the lines of the manual. Arguments: client, port, query.

Answers the line "fetch" with the number of rows, "digest" with a checksum of the last frame, and "versions".
"""
import hashlib, os, sys
import pandas

client_name, port, query = sys.argv[1], int(sys.argv[2]), sys.argv[3]

if client_name == 'flight':
    from pyarrow import __version__, flight
    library = 'pyarrow ' + __version__

    def fetch():
        with flight.connect(f'grpc+tls://localhost:{port}',
                            tls_root_certs=open(os.environ['NYALA_CERTIFICATE'], 'rb').read()) as client:
            login = (b'authorization', b'Bearer ' + os.environ['NYALA_TOKEN'].encode())
            options = flight.FlightCallOptions(headers=[login])
            table = client.do_get(flight.Ticket(query), options).read_all()
            return table.to_pandas(types_mapper=pandas.ArrowDtype)
else:
    from impala.dbapi import connect
    from impala.util import as_pandas
    from importlib.metadata import version
    library = 'impyla ' + version('impyla')

    def fetch():
        with connect(host='localhost', port=port, auth_mechanism='GSSAPI',
                     kerberos_service_name='nyala') as connection:
            with connection.cursor() as cursor:
                cursor.execute(query)
                return as_pandas(cursor)


def digest(frame):
    """Adds the hashes of all rows as text, so that the order of the rows does not matter."""
    total = 0
    for start in range(0, len(frame), 100_000):
        part = frame.iloc[start:start + 100_000]
        for row in zip(*(part.iloc[:, i].to_numpy(dtype=object) for i in range(part.shape[1]))):
            total += int.from_bytes(hashlib.sha256('\0'.join(map(str, row)).encode()).digest()[:8], 'big')
    return total


for line in sys.stdin:
    if line.strip() == 'fetch':
        frame = None
        frame = fetch()
        print(len(frame), flush=True)
    elif line.strip() == 'versions':
        print(f'{library}, pandas {pandas.__version__}', flush=True)
    else:
        print(digest(frame), flush=True)
