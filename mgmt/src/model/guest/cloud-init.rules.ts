/** Rules for cloud-init settings. The API validates by them, and the forms explain them. */
export const CLOUD_INIT_LIMITS = {
  sshKeys: 32,
  password: 256,
  addresses: 8,
  nameServers: 4,
  /** One less than a VM may have adapters. */
  otherNetworks: 15,
  packages: 64,
  /** Bytes of custom YAML; EC2 and most images accept at most 16 KiB, NoCloud more. */
  userData: 65_536,
} as const

/** What `useradd` accepts on every distribution. */
export const GUEST_USER = /^[a-z_][a-z0-9_-]{0,31}$/
export const HOST_NAME = /^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*$/
export const PACKAGE = /^[A-Za-z0-9][A-Za-z0-9+._:@~=/-]*$/

/** Names that distributions give their cloud images, and common variations of them. */
const CLOUD_IMAGE =
  /cloud|generic|openstack|^(debian|ubuntu|fedora|rocky|alma(linux)?|centos|opensuse|arch(linux)?|alpine|al2023)([^a-z]|$)/i
/** Debian's image without cloud-init. */
const WITHOUT = /-nocloud-/i
/** These have no cloud-init, but need user data too. */
const CONTAINER_OS = /talos|flatcar|coreos|fcos|rhcos/i
export const isCloudImage = (imageName: string): boolean =>
  CONTAINER_OS.test(imageName) || (CLOUD_IMAGE.test(imageName) && !WITHOUT.test(imageName))

/** The host name suggested for a VM: names of VMs may contain "_", host names may not. */
export function hostNameFrom(vmName: string): string {
  const labels = vmName
    .toLowerCase()
    .split('.')
    .map(label => label.replace(/[^a-z0-9]+/g, '-').replace(/^-+|-+$/g, ''))
  return labels.filter(label => label !== '').join('.') || 'vm'
}
