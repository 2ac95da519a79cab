import { expect, test } from 'vitest'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { attribute, elements, find, parseXml } from './el.ts'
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
