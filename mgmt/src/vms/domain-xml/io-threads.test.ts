import { expect, test } from 'vitest'
import { attribute, elements, find, parseXml } from '../../core/lib/xml.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { patchDomain } from './patch.ts'

const withoutDisks = buildDomain(testSpec({}, { disks: [] }))
const THREADS = '<iothreads>1</iothreads>'

/** The buses of the disks that use the thread. */
const onThread = (xml: string) =>
  elements(find(parseXml(xml), 'devices'), 'disk')
    .filter(disk => attribute(find(disk, 'driver'), 'iothread') === '1')
    .map(disk => attribute(find(disk, 'target'), 'bus'))

test('virtio disks use the thread, also those that are added later', () => {
  expect(onThread(buildDomain(testSpec()))).toEqual(['virtio'])
  expect(onThread(patchDomain(withoutDisks, testSpec()))).toEqual(['virtio'])
})

test.each([
  ['no thread', ''],
  ['a thread with another number', `${THREADS}<iothreadids><iothread id='4'/></iothreadids>`],
])('a disk that is added to a definition with %s names none', (_, threads) => {
  expect(withoutDisks).toContain(THREADS)
  expect(onThread(patchDomain(withoutDisks.replace(THREADS, threads), testSpec()))).toEqual([])
})

const drivers = (xml: string, name: string) =>
  elements(find(parseXml(xml), 'devices'), name).flatMap(device => find(device, 'driver') ?? [])
const threadCounts = (xml: string) =>
  [...drivers(xml, 'disk'), ...drivers(xml, 'controller')].map(
    driver => elements(find(driver, 'iothreads')).length + Number('iothread' in driver.attributes),
  )

test('several threads serve each virtio disk and the SCSI controller, until there is one again', () => {
  const several = testSpec({ ioThreads: 3 })
  // The CD drive, the virtio disk, the SCSI disk, and its controller.
  expect(threadCounts(buildDomain(testSpec()))).toEqual([0, 1, 0])
  expect(threadCounts(buildDomain(several))).toEqual([0, 3, 0, 3])
  expect(threadCounts(patchDomain(withoutDisks, several))).toEqual([0, 3, 0, 3])
  expect(threadCounts(patchDomain(buildDomain(several), testSpec({ ioThreads: 1 })))).toEqual([0, 1, 0, 1])
})

test('only virtio adapters get the network queues, also those that are added later', () => {
  const queues = (xml: string) => drivers(xml, 'interface').flatMap(driver => attribute(driver, 'queues') ?? [])
  const spec = testSpec({ networkQueues: 4 })
  const added = patchDomain(buildDomain({ ...spec, nics: [] }), spec)
  expect([queues(buildDomain(testSpec())), queues(buildDomain(spec)), queues(added)]).toEqual([[], ['4'], ['4']])
  expect(queues(patchDomain(added, testSpec({ networkQueues: 1 })))).toEqual([])
  expect(queues(patchDomain(added, { ...spec, nics: spec.nics.map(nic => ({ ...nic, model: 'e1000' })) }))).toEqual([])
})
