// Package forwarded lists the APIs whose requests a broker passes on to the active controller.
//
// A broker holds such a request while no controller responds, and the later requests on that connection wait behind it.
package forwarded
