import { fileURLToPath } from 'node:url'

/** Absolute path of a file in the repository. */
export function inRepo(path: string): string {
  return fileURLToPath(new URL(`../../${path}`, import.meta.url))
}

/** The guests that `tests/fixtures/guests/build.sh` creates. */
export const GUESTS = {
  iso: inRepo('build/guests/guest.iso'),
  anywhere: inRepo('build/guests/anywhere.iso'),
  disk: inRepo('build/guests/guest.qcow2'),
  anyHardware: inRepo('build/guests/any-hardware.qcow2'),
  /** These have folders of their own, and are only created for system tests. */
  cloud: inRepo('build/guests/cloud.qcow2'),
  desktop: inRepo('build/guests/desktop.qcow2'),
  hardware: inRepo('build/guests/hardware.iso'),
  ignition: inRepo('build/guests/ignition.qcow2'),
  installer: inRepo('build/guests/installer.iso'),
  fileSystems: inRepo('build/guests/file-systems.qcow2'),
  anyKey: inRepo('build/guests/any-key.iso'),
  signed2023: inRepo('build/guests/signed-2023.iso'),
  grubRescue: inRepo('build/guests/grub-rescue.iso'),
}
