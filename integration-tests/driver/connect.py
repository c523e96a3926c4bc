#!/usr/bin/env python3
"""Connects with the settings that a coordinator's page "Connect" shows: with the downloaded driver, with Beeline, and
with impyla and PyHive. Needs a Kerberos ticket and the packages of docs/clients/connect.md.
Connections with a password are tried if NYALA_PASSWORD is set."""

import argparse
import getpass
import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import ssl
import subprocess
import sys
import tempfile
import urllib.parse
import urllib.request

import kerberos

EXAMPLE = pathlib.Path(__file__).resolve().parent / 'consumer/src/main/java/DriverExample.java'
QUERY = "select concat('user=', current_user())"
PASSWORD = os.environ.get('NYALA_PASSWORD')


def fetch(options, path):
    _, context = kerberos.authGSSClientInit('HTTP@' + urllib.parse.urlparse(options.url).hostname)
    kerberos.authGSSClientStep(context, '')
    headers = {'Authorization': 'Negotiate ' + kerberos.authGSSClientResponse(context)}
    request = urllib.request.Request(options.url + path, headers=headers)
    with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=options.ca_file)) as response:
        return response.read()


def run(command, user):
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120,
                            env={**os.environ, 'NYALA_USER': user})
    if result.returncode != 0:
        raise RuntimeError(result.stdout + result.stderr)
    return result.stdout


def run_python(code):
    getpass.getpass = lambda: PASSWORD
    names = {}
    exec(code, names)
    cursor = names['connection'].cursor()
    cursor.execute(QUERY)
    answer = cursor.fetchall()[0][0]
    cursor.close()
    names['connection'].close()
    return answer


def run_beeline(options, command, user):
    arguments = shlex.split(command)[1:]
    if arguments[-1] == '-p':
        arguments.append(PASSWORD)
    return run([options.launcher, 'beeline', *arguments, '--outputformat=csv2', '-e', QUERY], user)


def attempts(options, choice, jar, user):
    """Yields the name of each client, and a function that connects with the client and returns its output."""
    parts = {tool['id']: tool['parts'] for tool in choice['tools']}
    urls = {field['value'] for tool in parts.values() for part in tool for field in part['fields']
            if field['value'].startswith('jdbc:nyala:')}
    yield 'driver', lambda: run(['java', '-cp', f'{jar}:.', EXAMPLE.stem, *urls], user)
    if options.launcher:
        yield 'Beeline', lambda: run_beeline(options, parts['beeline'][0]['fields'][0]['value'], user)
    for part in parts['python']:
        for field in part['fields']:
            yield part['title'], lambda: run_python(field['value'])


def prove(options):
    """Returns the number of failed attempts."""
    user = json.loads(fetch(options, '/api/ui/me'))['user']
    page = json.loads(fetch(options, '/api/ui/connect'))
    jar = pathlib.Path('driver.jar')
    jar.write_bytes(fetch(options, page['driver']['path']))
    if hashlib.sha256(jar.read_bytes()).hexdigest() != page['driver']['sha256']:
        sys.exit('The downloaded driver does not have the checksum that the page shows.')
    run(['javac', '-cp', jar, '-d', '.', EXAMPLE], user)
    failures = 0
    for choice in page['choices']:
        if not re.search(options.only, choice['id']) or (choice['id'].endswith('password') and not PASSWORD):
            print(f"{choice['id']}: skipped")
            continue
        for client, connect in attempts(options, choice, jar, user):
            try:
                output = connect()
            except Exception as error:
                output = repr(error)
            passed = f'user={user}' in output.split()
            failures += not passed
            print(f"{choice['id']}, {client}: {'passed' if passed else 'FAILED: ' + output}", flush=True)
    return failures


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('url', help='the web interface of your own sandbox or cluster, such as http://localhost:21051')
    parser.add_argument('--launcher', type=os.path.abspath, help='bin/nyala of a distribution, for Beeline')
    parser.add_argument('--ca-file', type=os.path.abspath, help="PEM file with the CA's certificate, for TLS")
    parser.add_argument('--only', default='', help='regular expression for the ids of the connections to try')
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        if options.ca_file:
            shutil.copy(options.ca_file, 'ca.pem')
        sys.exit(1 if prove(options) else 0)


if __name__ == '__main__':
    main()
