"""A client of the host's Ceph pool, in place of a guest: containers lack the kernel's RBD client.

usage: client.py POOL_ID write LOG      writes until it is ended, and logs each acknowledged write
       client.py POOL_ID verify LOG...  prints how many of those writes it has checked, and how many are missing
       client.py POOL_ID fill TEXT      writes the text to each of 40 objects
       client.py POOL_ID texts          prints the different texts that those objects have
       client.py POOL_ID latency COUNT  prints the milliseconds of durable 4 KiB writes, in the pool and in the local one

CEPH_POOL names the pool of an existing Ceph cluster.
"""
import functools, itertools, json, mmap, os, sys, threading, time
import rados

QUEUES, OBJECTS, RECORD, BLOCK = 4, 12, 16, 4096
FILLED = [f'filled-{number}' for number in range(40)]
pool_id, verb, *arguments = sys.argv[1:]
cluster = rados.Rados(conffile=f'/var/lib/ceph/clients/{pool_id}.conf', name='client.limiquantix')
cluster.connect()
pool = cluster.open_ioctx(os.environ.get('CEPH_POOL', f'limiquantix-{pool_id[-12:]}'))


def record(log, queue, number):
    """Object, content and offset. No write replaces another, so each one can be checked."""
    return f'{os.path.basename(log)}-{queue}-{number % OBJECTS}', b'%*d' % (RECORD, number), number // OBJECTS * RECORD


def write(log):
    def run(queue):
        with open(log, 'a', buffering=1) as file:
            for number in itertools.count():
                pool.write(*record(log, queue, number))
                file.write(f'{queue} {number} {time.time()}\n')
                time.sleep(0.4)

    for queue in range(QUEUES):
        threading.Thread(target=run, args=[queue]).start()


def verify(*logs):
    records = [record(log, *map(int, line.split()[:2])) for log in logs for line in open(log)]
    read = functools.cache(lambda name: pool.read(name, 2**20))
    missing = sum(read(name)[offset : offset + RECORD] != content for name, content, offset in records)
    print(json.dumps({'checked': len(records), 'missing': missing}))


def fill(text):
    for name in FILLED:
        pool.write_full(name, text.encode())


def texts():
    print(*sorted({pool.read(name).decode() for name in FILLED}))


def latency(count):
    def timed(work, *values):
        since = time.perf_counter()
        work(*values)
        return (time.perf_counter() - since) * 1000

    data, aligned = os.urandom(BLOCK), mmap.mmap(-1, BLOCK)
    aligned.write(data)
    file = os.open('/srv/local', os.O_TMPFILE | os.O_WRONLY | os.O_DIRECT | os.O_DSYNC)
    times = {'ceph': [], 'local': []}
    for number in range(int(count)):
        times['ceph'].append(timed(pool.write, f'latency-{number % 32}', data, number // 32 * BLOCK))
        times['local'].append(timed(os.pwrite, file, aligned, number * BLOCK))
    print(json.dumps(times))


{'write': write, 'verify': verify, 'fill': fill, 'texts': texts, 'latency': latency}[verb](*arguments)
