const CONSEQUENCES = {
  network: 'Its ports cannot be used: connect another network interface.',
  storage: 'Its disks are not listed: use another controller, or set this one to AHCI or HBA mode if it has one.',
}

/** The warning about a controller without a driver. */
export const noDriverText = (controller: { purpose: keyof typeof CONSEQUENCES; description: string }): string =>
  `The ${controller.purpose} controller ${controller.description} has no driver. ${CONSEQUENCES[controller.purpose]}`
