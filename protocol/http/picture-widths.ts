/** The widths, in pixels, to which the server scales an uploaded picture. */
export const pictureWidths = [200, 400, 800, 1200] as const
